package dev.hone.text.data.file;

import module java.base;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import javax.xml.stream.XMLStreamWriter;
import org.apache.commons.io.input.BoundedInputStream;

/**
 * Rewrites two kinds of cells that the library for workbooks cannot read. It refuses dates in ISO 8601. In an inline
 * text, it also reads the indentation of the XML and the phonetic readings.
 */
final class PlainCells {
    private static final Pattern SHEET = Pattern.compile("(?i).*worksheets/[^/]*\\.xml");

    private PlainCells() {}

    private static boolean isDate(XMLStreamReader xml) {
        return xml.getLocalName().equals("c") && "d".equals(xml.getAttributeValue(null, "t"));
    }

    /** A compressed copy of a workbook in memory, with plain text in such cells. No part exceeds its declared size. */
    static InputStream copy(ZipFile zip) throws IOException, XMLStreamException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(bytes)) {
            out.setLevel(Deflater.BEST_SPEED);
            for (ZipEntry entry : Collections.list(zip.entries())) {
                out.putNextEntry(new ZipEntry(entry.getName()));
                try (InputStream in = BoundedInputStream.builder().setInputStream(zip.getInputStream(entry))
                        .setMaxCount(entry.getSize()).get()) {
                    if (SHEET.matcher(entry.getName()).matches()) {
                        Writer text = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8));
                        copySheet(Workbook.xml(in), XMLOutputFactory.newDefaultFactory().createXMLStreamWriter(text));
                        text.flush();
                    } else {
                        in.transferTo(out);
                    }
                }
            }
        }
        return new ByteArrayInputStream(bytes.toByteArray());
    }

    /** Leaves out the namespaces, which the library ignores. */
    private static void copySheet(XMLStreamReader in, XMLStreamWriter out) throws XMLStreamException {
        boolean date = false;
        while (in.hasNext()) {
            int event = in.next();
            if (event == XMLStreamConstants.END_ELEMENT) { out.writeEndElement(); }
            if (event == XMLStreamConstants.CHARACTERS || event == XMLStreamConstants.CDATA) {
                out.writeCharacters(in.getText());
            }
            if (event != XMLStreamConstants.START_ELEMENT) { continue; }
            String name = in.getLocalName();
            if (name.equals("c")) { date = isDate(in); }
            out.writeStartElement(name);
            for (int i = 0; i < in.getAttributeCount(); i++) {
                if (!in.getAttributeName(i).getNamespaceURI().isEmpty()) { continue; }
                boolean type = isDate(in) && in.getAttributeLocalName(i).equals("t");
                out.writeAttribute(in.getAttributeLocalName(i), type ? "str" : in.getAttributeValue(i));
            }
            if (name.equals("is") || date && name.equals("v")) {
                out.writeCharacters(name.equals("is") ? inlineText(in) : CellText.ofIsoDate(in.getElementText()));
                out.writeEndElement();
            }
        }
        out.flush();
    }

    /** Reads an element {@code is} to its end. Its text is in the elements {@code t} outside of the readings. */
    private static String inlineText(XMLStreamReader xml) throws XMLStreamException {
        StringBuilder text = new StringBuilder();
        boolean reading = false;
        while (xml.next() != XMLStreamConstants.END_ELEMENT || !xml.getLocalName().equals("is")) {
            if (!xml.hasName()) { continue; }
            if (xml.getLocalName().equals("rPh")) { reading = xml.isStartElement(); }
            if (!reading && xml.isStartElement() && xml.getLocalName().equals("t")) {
                text.append(xml.getElementText());
            }
        }
        return text.toString();
    }
}
