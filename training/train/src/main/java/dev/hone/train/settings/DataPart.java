package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Described;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.text.data.file.DataFiles;

/**
 * A data set with its options for an epoch, such as {@code rows.jsonl(share=0.2, size=1000)}.
 *
 * @param path a file, a folder or a glob; all its files form one data set
 * @param share of the rows in an epoch, sampled again each time; 2 = each row twice
 * @param size maximum number of rows in an epoch; 0 = no limit
 * @param weight share of an epoch relative to the weights of the other data sets, like the probabilities of
 *         interleave_datasets in Hugging Face's datasets library. The epoch ends when the first data set is used up.
 * @param priority column with a number for each row: a row with 2 is sampled twice as often as a row with 1
 * @param priorityScale exponent of the priority; 0 = equal priorities (arXiv 1511.05952, eq. 1, α)
 * @param stream whether each file is one running text
 * @param encoding of the text files; empty = UTF-8

 */
public record DataPart(
        @Setting(required = true, doc = "File, folder or glob.")
        String path,
        @Setting(value = "1", above = 0, max = 1000, doc = "Share of the rows in an epoch.")
        double share,
        @Setting(value = "0", min = 0, doc = "Maximum number of rows in an epoch; 0 = no limit.")
        int size,
        @Setting(above = 0, doc = "Share of an epoch, relative to the weights of the other data sets.")
        Optional<Double> weight,
        @Setting(doc = "Column with the relative sampling frequency of each row.")
        String priority,
        @Setting(value = "1", min = 0, doc = "Exponent of the priority.")
        double priorityScale,
        @Setting(value = "false", doc = "Read each file as one running text, which is cut into rows of max_length tokens.")
        boolean stream,
        @Setting(doc = "Encoding of the text files, such as gbk, big5, shift_jis or windows-1252; empty = UTF-8.")
        String encoding) {
    public DataPart {
        new Checks().require(priorityScale == 1 || !priority.isEmpty(), "priority_scale", priorityScale,
                "a priority column as well", "Name the column: priority=COLUMN.").done();
    }

    /** The path with its encoding, as {@link DataFiles#find}  takes it. */
    public String input() { return DataFiles.withEncoding(path, encoding); }

    /** Whether an epoch has each row once. */
    public boolean isWhole() { return share == 1 && size == 0 && weight.isEmpty() && priority.isEmpty(); }

    /** @throws ConfigException with all errors in the entries */
    public static List<DataPart> all(String key, List<String> entries) {
        List<Problem> problems = new ArrayList<>();
        List<DataPart> parts = new ArrayList<>();
        for (String entry : entries) {
            Described given = Described.of(entry);
            List<String> flags = new ArrayList<>(List.of("--path=" + given.name()));
            flags.addAll(given.flags());
            try {
                parts.add(ConfigReader.of(DataPart.class).parse(flags).get(DataPart.class));
            } catch (ConfigException refused) {
                refused.problems().forEach(each -> problems.add(new Problem(key, each.key() + " = " + each.found()
                        + " for " + given.name(), each.expected(), "", each.advice())));
            }
        }
        long weighed = parts.stream().filter(part -> part.weight().isPresent()).count();
        if (weighed > 0 && weighed < entries.size() && problems.isEmpty()) {
            problems.add(new Problem(key, "a weight for " + weighed + " of " + entries.size() + " data sets",
                    "one for each, or none", "", "Weights divide an epoch among all data sets. To limit a single data"
                            + " set, use share or size."));
        }
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
        return List.copyOf(parts);
    }

    /** Whether the files are running sequences of tokens instead of rows. */
    public boolean isStream() { return stream || DataFiles.isTokens(path); }

    /** Whether an epoch differs from reading each row once. */
    public boolean draws() { return !isWhole(); }
}
