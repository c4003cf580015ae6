package dev.hone.config;

import module java.base;

/**
 * Splits a command line into flags, configuration files with the names of their blocks, and words without a flag. A
 * word that begins with a dash is a flag unless it is a negative number; {@code --key=value} accepts any value. Words
 * without a flag fill the {@code bare} keys. After the first flag only file names are accepted as such words, because
 * other words are usually the rest of an unquoted value.
 */
final class Arguments {
    private static final Pattern NEGATIVE = Pattern.compile("-\\.?\\d.*", Pattern.DOTALL);
    private static final Pattern YAML = Pattern.compile(".*\\.ya?ml", Pattern.DOTALL | Pattern.CASE_INSENSITIVE);
    private static final Pattern FILE = Pattern.compile(".*([/\\\\]|\\.\\p{L}).*", Pattern.DOTALL);
    static final String FILE_KEY = "config";

    private final Keys keys;
    private final List<String> words;
    private final Deque<String> bare;
    private final List<Raw> flags = new ArrayList<>();
    private final List<Problem> problems = new ArrayList<>();
    private final List<Path> files = new ArrayList<>();
    private final List<String> blocks = new ArrayList<>();
    private int next;

    private Arguments(Keys keys, List<String> words, List<String> bare) {
        this.keys = keys;
        this.words = words;
        this.bare = new ArrayDeque<>(bare);
    }

    /** @param bare keys that words without a flag fill, in this order; {@code config} is the configuration file */
    static Arguments split(Keys keys, List<String> words, List<String> bare) {
        Arguments arguments = new Arguments(keys, words, bare);
        while (arguments.next < words.size() && !isFlag(words.get(arguments.next))) {
            arguments.bare(words.get(arguments.next++));
        }
        while (arguments.next < words.size()) { arguments.one(words.get(arguments.next++)); }
        return arguments;
    }

    List<Raw> flags() { return flags; }

    List<Problem> problems() { return problems; }

    /** Configuration files; later ones override earlier ones. */
    List<Path> files() { return files; }

    /** Names of blocks in the configuration files, in the order in which they are merged. */
    List<String> blocks() { return blocks; }

    private static boolean isFlag(String word) {
        return word.startsWith("-") && word.length() > 1 && !NEGATIVE.matcher(word).matches();
    }

    private void one(String word) {
        int equals = word.indexOf('=');
        String written = equals < 0 ? word : word.substring(0, equals);
        if (!isFlag(word) && isFile(word)) {
            bare(word);
        } else if (!isFlag(word)) {
            stray(word);
        } else if (!written.startsWith("--") || written.length() == 2) {
            problems.add(new Problem(Show.shorten(written), "an unknown flag", "a flag with two dashes and its name",
                    where(written), "Write --key value; a value that begins with a dash is written --key=-value."));
            values(Integer.MAX_VALUE);
        } else {
            flag(written, equals < 0 ? Optional.empty() : Optional.of(word.substring(equals + 1)));
        }
    }

    private void stray(String word) {
        problems.add(new Problem(Show.shorten(word), "a stray argument", "a flag such as --key value", "command line",
                "A flag takes one value: quote values with spaces, and put files before the first flag."));
    }

    /** Handles a word without a flag: the configuration file, or a value of the next bare key. */
    private void bare(String word) {
        boolean alone = bare.size() == 1 && FILE_KEY.equals(bare.peek()) && files.isEmpty();
        if (bare.contains(FILE_KEY) && (alone || YAML.matcher(word).matches())) {
            file(word, "argument");
            return;
        }
        Optional<KeySpec> key = bare.stream().flatMap(name -> keys.find(name).stream()).findFirst();
        if (key.isEmpty()) {
            stray(word);
            return;
        }
        List<String> values = new ArrayList<>(List.of(word));
        while (next < words.size() && key.get().type().many() && !isFlag(words.get(next))
                && !YAML.matcher(words.get(next)).matches()) {
            values.add(words.get(next++));
        }
        bare.remove(key.get().name());
        flags.add(new Raw(key.get().name(), Value.loose(String.join(",", values)), "argument"));
    }

    private static boolean isFile(String word) { return FILE.matcher(word).matches(); }

    /** Words after an unknown flag count as its values, so that they are not reported as separate mistakes. */
    private void flag(String written, Optional<String> inline) {
        String name = written.substring(2).replace('-', '_');
        Optional<ValueType> type = keys.find(name).map(KeySpec::type);
        boolean file = type.isEmpty() && name.equals(FILE_KEY);
        boolean truth = type.map(ValueType::isTruth).orElse(false);
        boolean isAlone = truth && next < words.size() && isFile(words.get(next));
        int most = isAlone ? 0 : type.map(ValueType::many).orElse(true) ? Integer.MAX_VALUE : 1;
        List<String> values = inline.map(List::of).orElseGet(() -> file ? settings() : values(most));
        boolean alone = !file && values.isEmpty() && (truth || type.isEmpty());
        if (values.isEmpty() && !alone && (file || type.isPresent())) {
            problems.add(new Problem(name, "no value", type.map(ValueType::expected).orElse("a path"), where(written),
                    "Write " + Show.shorten(written) + " and a value."));
        } else if (file) {
            boolean named = !files.isEmpty() || values.stream().anyMatch(Arguments::isFile);
            for (String word : values) {
                if (named && !isFile(word)) {
                    blocks.add(word);
                } else {
                    file(word, where(written));
                    named = true;
                }
            }
        } else {
            flags.add(new Raw(name, Value.loose(alone ? "true" : joined(values)), where(written)));
        }
    }

    /** Joins the words of a list, which may also have commas: {@code q_proj, v_proj}. */
    private static String joined(List<String> words) {
        return words.size() == 1
                ? words.getFirst()
                : words.stream().map(word -> word.replaceAll("^,|,$", "")).filter(word -> !word.isEmpty())
                        .collect(Collectors.joining(","));
    }

    private static String where(String written) { return "flag " + Show.shorten(written); }

    /** The next word, and the YAML files or names after it. */
    private List<String> settings() {
        int from = next;
        while (next < words.size() && !isFlag(words.get(next)) && (next == from || !isFile(words.get(next))
                || YAML.matcher(words.get(next)).matches())) {
            next++;
        }
        return words.subList(from, next);
    }

    private List<String> values(int most) {
        int from = next;
        while (next < words.size() && next - from < most && !isFlag(words.get(next))) { next++; }
        return words.subList(from, next);
    }

    private void file(String word, String where) {
        try {
            if (word.isEmpty()) {
                problems.add(new Problem(FILE_KEY, "an empty text", "a configuration file", where,
                        "Name a YAML or JSON file."));
            } else {
                files.add(Path.of(word));
            }
        } catch (InvalidPathException wrong) {
            problems.add(new Problem(FILE_KEY, Show.quoted(word), "a path", where, "Name a YAML or JSON file."));
        }
    }
}
