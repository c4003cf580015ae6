package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.UrlKeys;
import dev.hone.pipeline.io.Results;

/** The first line of a pipeline's file, with the command that has written it. */
public record CommandHeading(String line) {
    private static final String START = "# hone ";
    private static final Pattern WORD = Pattern.compile("(?:'[^']*+'|\\\\'|[^\\s'\\\\]++)++");

    public CommandHeading { line = UrlKeys.masked(line); }

    public static CommandHeading of(List<String> words) {
        return new CommandHeading(START + Results.commandLine(words).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " "));
    }

    /** The heading has no flags if the file is missing, or if a user has written it. */
    public static CommandHeading read(Path file) {
        return new CommandHeading(
                Results.text(file).lines().findFirst().filter(line -> line.startsWith(START)).orElse(""));
    }

    public Optional<String> value(String flag) { return Optional.ofNullable(flags().get(flag)); }

    /** The flags that only one of the commands has, or that have other values. Order and spelling do not count. */
    public Set<String> differences(CommandHeading other) {
        Map<String, String> own = flags();
        Map<String, String> others = other.flags();
        Set<String> names = new TreeSet<>(own.keySet());
        names.addAll(others.keySet());
        names.removeIf(name -> PipelineStage.same(own.getOrDefault(name, ""), others.getOrDefault(name, "")));
        return names;
    }

    private Map<String, String> flags() {
        Map<String, StringJoiner> flags = new HashMap<>();
        StringJoiner value = new StringJoiner(",");
        for (String quoted : WORD.matcher(line).results().map(MatchResult::group).toList()) {
            String word = quoted.replaceAll("'([^']*)'|\\\\(')", "$1$2");
            if (word.startsWith("--")) {
                String[] parts = word.substring(2).split("=", 2);
                value = new StringJoiner(",").setEmptyValue("true");
                flags.put(parts[0].replace('-', '_'), parts.length == 1 ? value : value.add(parts[1]));
            } else {
                value.add(word);
            }
        }
        return flags.entrySet().stream()
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().toString()));
    }
}
