package dev.hone.cli.command;

import module java.base;
import dev.hone.serve.FileTail;

/**
 * Removes paths, addresses, keys, and the names of user and host from a text that will be published.
 *
 * @param folders known paths, which may contain blanks
 * @param words names and keys
 */
record PrivateText(List<String> folders, List<String> words) {
    private static final Pattern SECRET = Pattern.compile("(?i)key|token|secret|pass|credential");
    private static final int SHORTEST_SECRET = 6;
    private static final String REST = "[^\\s|,;'\"()]*";
    private static final Pattern ADDRESS = Pattern.compile("\\b[a-z][a-z0-9+]*://" + REST);
    private static final Pattern PATH = Pattern
            .compile("(?<![\\w/\\\\])(?:~|\\.{1,2}|[A-Za-z]:)?[/\\\\]+[\\p{L}\\p{N}._]" + REST);

    /** @param given paths that the user has named */
    static PrivateText local(List<Path> given) {
        Map<String, String> environment = System.getenv();
        List<String> folders = Stream.concat(
                Stream.of("user.home", "user.dir", "java.home", "java.io.tmpdir").map(System::getProperty),
                given.stream().flatMap(path -> Stream.of(path.toAbsolutePath(), path)).map(Path::toString)).toList();
        List<String> words = new ArrayList<>(List.of(System.getProperty("user.name", ""), hostName()));
        environment.forEach((name, value) -> {
            if (name.matches("HOSTNAME|COMPUTERNAME|USERDOMAIN")
                    || SECRET.matcher(name).find() && value.length() >= SHORTEST_SECRET) {
                words.add(value);
            }
        });
        return new PrivateText(folders, words);
    }

    /** Asks no name server. */
    private static String hostName() { return FileTail.read(Path.of("/proc/sys/kernel/hostname"), 256).strip(); }

    String removeFrom(String text) {
        String left = ADDRESS.matcher(text).replaceAll("ADDRESS");
        for (String folder : longestFirst(folders)) {
            left = left.replaceAll("(?<![\\w/])" + Pattern.quote(folder) + "(?!\\w)" + REST, "PATH");
        }
        left = PATH.matcher(left).replaceAll("PATH");
        for (String word : longestFirst(words)) {
            left = left.replaceAll("(?<![\\p{L}\\p{N}])" + Pattern.quote(word) + "(?![\\p{L}\\p{N}])", "PRIVATE");
        }
        return left;
    }

    private static List<String> longestFirst(List<String> texts) {
        return texts.stream().filter(text -> text.length() > 1)
                .sorted(Comparator.comparingInt(String::length).reversed()).toList();
    }
}
