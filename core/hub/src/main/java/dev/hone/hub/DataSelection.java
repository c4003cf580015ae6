package dev.hone.hub;

import module java.base;
import tools.jackson.databind.JsonNode;

/**
 * Selects the files of one split of a data set. The {@code configs} of its card decide, as in the library datasets.
 * Without them, and for a part that names a folder, the names of the files decide.
 */
record DataSelection(HubName name, Listing listing) {
    private static final String TRAIN = "train";
    private static final Pattern TRAINING = word("train|training");
    /** Limits the list of parts in a message, since some data sets have thousands. */
    private static final int LISTED = 100;
    /** Excludes hidden files and the descriptions that the Python library writes, since they contain no rows. */
    private static final String DATA = "(?!(.*/)?(\\.|__[^/]*/|(dataset_infos?|dataset_dict|config)\\.json$))"
            + ".*\\.(parquet|(jsonl|ndjson|json|csv|tsv|txt)(\\.(gz|zst))?)";
    private static final Pattern NOTES = Pattern
            .compile("(?i)(.*/)?(readme|licen[cs]e|notice|citation|changelog|requirements)[^/]*\\.txt");
    /** Of formats with equally many files, the first one is read. */
    private static final List<String> FORMATS = List.of("json", "csv", "tsv");
    private static final Pattern ENDING = Pattern.compile("\\.(\\w+)(\\.(gz|zst))?$");
    /** Shards as the Python library names them. For other files, a word in the path determines the split. */
    private static final Pattern SHARD = Pattern.compile("(?:.*/)?([\\w.]+)-\\d{5}-of-\\d{5}[^/]*");
    private static final Map<String, Pattern> SPLITS = new TreeMap<>(
            Map.of("test", word("test|testing|eval|evaluation"),
                    "validation", word("validation|valid|val|dev")));

    private static Pattern word(String words) {
        return Pattern.compile("(?i)(?:.*[^a-z])?(?:" + words + ")(?:[^a-z].*)?");
    }

    /** @throws HubException with the available parts, if the name selects none or several */
    List<String> files() {
        if (listing.files().contains(name.part())) { return List.of(name.part()); }
        List<String> data = listing.files().stream().filter(Pattern.compile(DATA).asMatchPredicate())
                .filter(file -> !NOTES.matcher(file).matches())
                .toList();
        String wanted = name.part().isEmpty() ? TRAIN : name.part();
        List<JsonNode> configs = listing.card().path("configs").valueStream().filter(JsonNode::isObject).toList();
        if (data.isEmpty()) {
            throw new HubException("the data set " + name + " has no part " + wanted
                    + " in .parquet, .jsonl, .json, .csv or .txt files: try " + name.repository()
                    + "@refs/convert/parquet, where the hub keeps converted copies");
        }
        if (configs.isEmpty()) { return byNames(data, wanted, parts(structured(data)).keySet()); }
        return byConfigs(configs, data, wanted);
    }

    private List<String> byConfigs(List<JsonNode> configs, List<String> data, String wanted) {
        Map<String, Supplier<List<String>>> parts = new LinkedHashMap<>();
        List<String> candidates = new ArrayList<>(List.of(wanted));
        boolean hasDefault = false;
        for (JsonNode config : configs) {
            String title = config.path("config_name").asString("default");
            splits(config, data).forEach((split, files) -> parts.put(title + "/" + split, files));
            if (configs.size() == 1 || title.equals("default") || config.path("default").asBoolean(false)) {
                candidates.add(title + "/" + wanted);
                hasDefault = true;
            }
        }
        if (!name.part().isEmpty()) { candidates.add(wanted + "/" + TRAIN); }
        List<String> sameSplit = ending(parts.keySet(), wanted);
        if (!hasDefault && !name.part().isEmpty() && sameSplit.size() == 1) { candidates.addAll(sameSplit); }
        Optional<String> found = candidates.stream().filter(parts::containsKey).findFirst();
        if (found.isPresent()) {
            List<String> files = Objects.requireNonNull(parts.get(found.get())).get();
            if (!files.isEmpty()) { return files; }
            // the hub's converted copies have other files than the card names
            return byNames(data, found.get(), parts(structured(data)).keySet());
        }
        if (sameSplit.isEmpty() && !wanted.equals(TRAIN)) { return byNames(data, wanted, parts.keySet()); }
        throw refused(
                hasDefault
                        ? "no part " + wanted + " in its default configuration"
                        : "several configurations and no default",
                parts.keySet());
    }

    /** The splits of a configuration. Their patterns are matched only on demand. */
    private Map<String, Supplier<List<String>>> splits(JsonNode config, List<String> data) {
        String folder = (config.path("data_dir").asString("") + "/").replaceFirst("^\\.?/+", "").replaceFirst("/+$",
                "/");
        JsonNode files = config.path("data_files");
        Map<String, Supplier<List<String>>> splits = new LinkedHashMap<>();
        if (files.isString() || files.path(0).isString()) {
            splits.put(TRAIN, () -> matching(data, folder, files));
        } else if (files.isArray()) {
            for (JsonNode split : files) {
                splits.put(split.path("split").asString(TRAIN), () -> matching(data, folder, split.path("path")));
            }
        } else if (files.isObject()) {
            files.forEachEntry((split, paths) -> splits.put(split, () -> matching(data, folder, paths)));
        } else {
            Map<String, List<String>> named = structured(data.stream().filter(file -> file.startsWith(folder)).toList())
                    .stream().collect(Collectors
                            .groupingBy(file -> split(file.substring(folder.length())).orElse(""), TreeMap::new,
                                    Collectors.toList()));
            if (named.size() > 1) { named.remove(""); }
            named.forEach((split, found) -> splits.put(split.isEmpty() ? TRAIN : split, () -> oneFormat(found)));
        }
        return splits;
    }

    private List<String> matching(List<String> data, String folder, JsonNode patterns) {
        Set<String> found = new LinkedHashSet<>();
        for (JsonNode pattern : patterns.isArray() ? patterns.values() : List.of(patterns)) {
            Glob glob = new Glob(folder + pattern.asString("").replaceFirst("^\\.?/", ""));
            data.stream().filter(glob::matches).forEach(found::add);
        }
        return oneFormat(List.copyOf(found));
    }

    private List<String> byNames(List<String> files, String wanted, Collection<String> offered) {
        List<String> data = structured(files);
        // A file without a split in its name often has the rows of all splits.
        Map<String, List<String>> parts = parts(data.stream().filter(file -> split(file).isPresent()).toList());
        if (ending(parts.keySet(), wanted).isEmpty()) { parts = parts(data); }
        List<String> found = parts.containsKey(wanted) ? List.of(wanted) : ending(parts.keySet(), wanted);
        if (found.size() != 1) {
            throw refused((found.isEmpty() ? "no" : "more than one") + " part " + wanted, offered);
        }
        return oneFormat(parts.getOrDefault(found.getFirst(), List.of()));
    }

    /**
     * Leaves out text files if there is another format, because they are then mostly notes or logs. A {@code train.txt} stays
     * if no other format has a split, for example if it has only {@code labels.json}.
     */
    private List<String> structured(List<String> files) {
        List<String> others = files.stream().filter(file -> !format(file).equals("txt")).toList();
        boolean onlyTextsSplit = others.stream().noneMatch(file -> split(file).isPresent())
                && files.stream().anyMatch(file -> file.matches("(?i)(.*/)?train\\.txt(\\.\\w+)?"));
        return others.isEmpty() || onlyTextsSplit ? files : others;
    }

    /**
     * Several formats repeat the same rows. Keeps Parquet, or else the format with the most files. Of files that differ
     * only in their endings, it keeps the first.
     */
    private List<String> oneFormat(List<String> files) {
        Map<String, List<String>> formats = files.stream().collect(Collectors.groupingBy(DataSelection::format));
        List<String> most = FORMATS.stream().flatMap(format -> Stream.ofNullable(formats.get(format)))
                .reduce((best, next) -> next.size() > best.size() ? next : best).orElse(files);
        Set<String> names = new HashSet<>();
        return formats.getOrDefault("parquet", most).stream()
                .filter(file -> names.add(ENDING.matcher(file).replaceFirst(""))).toList();
    }

    private static String format(String file) {
        String ending = ENDING.matcher(file).results().findFirst().orElseThrow().group(1);
        return ending.contains("json") ? "json" : ending;
    }

    private static List<String> ending(Set<String> parts, String wanted) {
        return parts.stream().filter(part -> ("/" + part).endsWith("/" + wanted)).toList();
    }

    private HubException refused(String problem, Collection<String> parts) {
        return new HubException("the data set " + name + " has " + problem + ", expected one of "
                + parts.stream().limit(LISTED).collect(Collectors.joining(", ")).replaceAll("\\p{Cntrl}", " ")
                + (parts.size() > LISTED ? " and " + (parts.size() - LISTED) + " more" : "") + ": write "
                + name.repository() + ":PART");
    }

    private Map<String, List<String>> parts(List<String> files) {
        return files.stream().collect(Collectors.groupingBy(this::part, TreeMap::new, Collectors.toList()));
    }

    /** Returns a file's split with its folder in front, since equal splits in different folders are different data. */
    private String part(String file) {
        String folder = file.substring(0, file.lastIndexOf('/') + 1);
        String split = split(file).orElse(TRAIN);
        return folder.endsWith(split + "/") ? folder.substring(0, folder.length() - 1) : folder + split;
    }

    /** Folders decide before the file's name, unless only this name is exactly a split, as in {@code train_data/test.csv}. */
    private Optional<String> split(String file) {
        Matcher shard = SHARD.matcher(file);
        if (shard.matches()) { return Optional.of(shard.group(1)); }
        int name = file.lastIndexOf('/') + 1;
        String stem = ENDING.matcher(file.substring(name)).replaceFirst("");
        List<String> names = Stream
                .concat(List.of(file.substring(0, name).split("/")).reversed().stream(), Stream.of(stem))
                .toList();
        return Stream
                .concat(names.stream().filter(each -> each.matches("[a-zA-Z]+")),
                        names.stream())
                .flatMap(each -> splitIn(each).stream()).findFirst();
    }

    private static Optional<String> splitIn(String name) {
        for (Map.Entry<String, Pattern> split : SPLITS.entrySet()) {
            if (split.getValue().matcher(name).matches()) { return Optional.of(split.getKey()); }
        }
        return TRAINING.matcher(name).matches() ? Optional.of(TRAIN) : Optional.empty();
    }
}
