package dev.hone.text.data.file;

import module java.base;
import dev.hone.text.DataException;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.dhatim.fastexcel.reader.CellRangeAddress;
import org.dhatim.fastexcel.reader.ReadableWorkbook;
import org.dhatim.fastexcel.reader.ReadingOptions;
import org.dhatim.fastexcel.reader.Sheet;
import org.dhatim.fastexcel.reader.SheetVisibility;

/** Opens a sheet of an Excel workbook. The path {@code faq.xlsx#Prices} names a sheet, and {@code faq.xlsx#2} its number. */
final class Workbook {
    /** The texts of a workbook are in one table, which stays in memory while the rows are streamed. */
    static final long MAX_UNPACKED_BYTES = 512L << 20;
    private static final Pattern NAME = Pattern.compile("(?is)(.*\\.xls[xm])(?:#(.+))?");
    private static final String SAVE_AGAIN = "save it again as \"Excel Workbook (.xlsx)\" without a password, or as \"CSV UTF-8\"";

    private Workbook() {}

    static boolean isNamed(Path path) { return NAME.matcher(String.valueOf(path.getFileName())).matches(); }

    /** The path without the name of a sheet. */
    static Path file(Path path) {
        Matcher name = NAME.matcher(String.valueOf(path.getFileName()));
        return name.matches() ? path.resolveSibling(name.group(1)) : path;
    }

    static RowReader open(Path path) {
        Path file = file(path);
        try (ZipFile zip = new ZipFile(file.toFile())) {
            requireSize(file, zip);
            boolean styled = zip.stream().anyMatch(entry -> entry.getName().matches("(?i).*/styles\\d*\\.xml"));
            ReadableWorkbook workbook = new ReadableWorkbook(PlainCells.copy(zip), new ReadingOptions(styled, true));
            try {
                Sheet sheet = sheet(workbook, path);
                String main = target(zip, "", "Type", type -> type.endsWith("/officeDocument"));
                List<CellRangeAddress> merged = elements(zip, target(zip, main, "Id", sheet.getId()::equals),
                        "mergeCell")
                        .stream().map(range -> CellRangeAddress.valueOf(range.getOrDefault("ref", ""))).toList();
                boolean uncalculated = elements(zip, main, "calcPr").stream()
                        .anyMatch(options -> options.getOrDefault("fullCalcOnLoad", "").matches("1|true"));
                return new SheetRows(path, workbook, sheet, merged, uncalculated);
            } catch (IOException | XMLStreamException | RuntimeException e) {
                workbook.close();
                throw e;
            }
        } catch (IOException | XMLStreamException | RuntimeException e) {
            throw unreadable(file, e);
        }
    }

    /** The library reports damaged content with unchecked exceptions of many types. */
    static DataException unreadable(Path file, Exception cause) {
        if (cause instanceof DataException explained) { return explained; }
        if (cause instanceof FileSystemException) { return RowReader.unreadable(file, cause); }
        return new DataException(file + " cannot be read as a workbook ("
                + Row.shortened(String.valueOf(cause.getMessage()))
                + "): it is damaged, encrypted, or in another format such as .xls or Strict Open XML; " + SAVE_AGAIN,
                cause);
    }

    private static void requireSize(Path file, ZipFile zip) {
        double bytes = zip.stream().mapToDouble(ZipEntry::getSize).sum();
        if (bytes > MAX_UNPACKED_BYTES) {
            throw new DataException(String.format(Locale.ROOT,
                    "%s unpacks to %,.0f MiB, expected at most %d MiB: save the"
                            + " sheet as \"CSV UTF-8\", which has no such limit",
                    file, Math.ceil(bytes / (1 << 20)), MAX_UNPACKED_BYTES >> 20));
        }

    }

    /** The sheet that the path names, or else the only visible sheet with content. */
    private static Sheet sheet(ReadableWorkbook workbook, Path path) throws IOException {
        Path file = file(path);
        List<Sheet> sheets = workbook.getSheets().toList();
        if (!file.equals(path)) {
            String name = path.toString().substring(file.toString().length() + 1);
            return sheets.stream().filter(sheet -> sheet.getName().strip().equalsIgnoreCase(name.strip())).findFirst()
                    .or(() -> name.matches("\\d{1,4}")
                            ? workbook.getSheet(Integer.parseInt(name) - 1)
                            : Optional.empty())
                    .orElseThrow(() -> new DataException(file + " has no sheet " + name + choices(file, sheets)));
        }
        List<Sheet> filled = new ArrayList<>();
        for (Sheet sheet : sheets) {
            if (sheet.getVisibility() != SheetVisibility.VISIBLE) { continue; }
            try (var rows = sheet.openStream()) {
                if (rows.anyMatch(row -> row.getFirstNonEmptyCell().isPresent())) { filled.add(sheet); }
            }
        }
        if (filled.isEmpty()) {
            throw new DataException(file + " is empty: expected a visible sheet with a header and rows");
        }
        if (filled.size() > 1) { throw new DataException(file + " has several sheets" + choices(file, filled)); }
        return filled.getFirst();
    }

    private static String choices(Path file, List<Sheet> sheets) {
        Sheet first = sheets.getFirst();
        String name = first.getName().matches("[\\p{L}\\p{N} _.-]+")
                ? first.getName()
                : String.valueOf(first.getIndex() + 1);
        return sheets.stream().map(sheet -> "\"" + sheet.getName() + "\"")
                .collect(Collectors.joining(", ", ": choose one of ", ""))
                + " by its name or number after the file, as in \"" + file + "#" + name + "\"";
    }

    /** The part of the archive to which a relationship of another part leads. */
    private static String target(ZipFile zip, String part, String attribute, Predicate<String> wanted)
            throws IOException, XMLStreamException {
        String folder = part.substring(0, part.lastIndexOf('/') + 1);
        for (Map<String, String> link : elements(zip, folder + "_rels/" + part.substring(folder.length()) + ".rels",
                "Relationship")) {
            if (wanted.test(link.getOrDefault(attribute, ""))) {
                String target = link.getOrDefault("Target", "");
                return target.startsWith("/") ? target.substring(1) : folder + target;
            }
        }
        throw new ZipException("a link between its parts is missing");
    }

    /** A parser that opens no other file. */
    static XMLStreamReader xml(InputStream in) throws XMLStreamException {
        XMLInputFactory factory = XMLInputFactory.newFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        return factory.createXMLStreamReader(in);
    }

    /** The attributes of all elements with a name. The library reports neither merged cells nor calculation options. */
    private static List<Map<String, String>> elements(ZipFile zip, String part, String name)
            throws IOException, XMLStreamException {
        ZipEntry entry = zip.stream().filter(each -> each.getName().equalsIgnoreCase(part)).findFirst()
                .orElseThrow(() -> new ZipException(part + " is missing"));
        List<Map<String, String>> found = new ArrayList<>();
        try (InputStream in = zip.getInputStream(entry)) {
            XMLStreamReader xml = xml(in);
            while (xml.hasNext()) {
                if (xml.next() != XMLStreamConstants.START_ELEMENT || !xml.getLocalName().equals(name)) { continue; }
                Map<String, String> attributes = new HashMap<>();
                for (int i = 0; i < xml.getAttributeCount(); i++) {
                    attributes.put(xml.getAttributeLocalName(i), xml.getAttributeValue(i));
                }
                found.add(Map.copyOf(attributes));
            }
        }
        return found;
    }
}
