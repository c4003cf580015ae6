package dev.hone.hub;

import module java.base;
import dev.hone.config.Described;
import dev.hone.hub.DataSelection.Rules;

/**
 * Keeps the data files of a resumed run. Its manifest lists the files, but not the name that selected them. So a name
 * is resolved by all versions of {@link DataSelection}, and the manifest shows which one the run used.
 *
 * @param settings from the manifest, with files as {@code org/name@commit:file}; empty for a new run
 */
record ResumedData(Map<String, Object> settings) {
    /** A name with options stores its files as one glob. */
    private static final Pattern SEVERAL = Pattern.compile("([^{]*)\\{(.*)}");

    List<String> files(HubName name, Listing listing) {
        DataSelection current = new DataSelection(name, listing);
        if (settings.isEmpty()) { return current.files(); }
        List<String> earlier = Stream.of(Rules.SECOND, Rules.FIRST)
                .map(rules -> stored(new DataSelection(name, listing, rules)))
                .max(Comparator.comparingInt(List::size)).orElseThrow();
        return earlier.size() > stored(current).size() ? earlier : current.files();
    }

    /** The selected files if one setting has all of them; otherwise empty. */
    private List<String> stored(DataSelection selection) {
        try {
            List<String> files = selection.files();
            return settings.values().stream().anyMatch(value -> filesIn(value, selection.name()).containsAll(files))
                    ? files
                    : List.of();
        } catch (HubException noSuchPart) {
            return List.of();
        }
    }

    private static Set<String> filesIn(Object setting, HubName name) {
        return (setting instanceof List<?> many ? many.stream() : Stream.of(setting)).map(String::valueOf)
                .filter(text -> text.startsWith(name.repository() + "@"))
                .map(text -> Described.of(text.substring(text.indexOf(':') + 1)).name()).flatMap(part -> {
                    Matcher glob = SEVERAL.matcher(part);
                    return glob.matches()
                            ? Stream.of(glob.group(2).split(",")).map(glob.group(1)::concat)
                            : Stream.of(part);
                }).collect(Collectors.toSet());
    }
}
