package dev.hone.cli.recipe;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;

/**
 * The data of the recipe {@code chinese}: threads of comments on phones, in which people have marked each opinion. A
 * comment is used if all its opinions are positive, or if all are negative.
 */
final class PhoneComments {
    private static final String FILES = "unikcc/DiaASQ/a7e3e35b07ca618f8e72d0e59b2ee38e860e45ac/data/dataset/jsons_zh/";
    private static final PublishedFile TRAINING = PublishedFile.onGitHub(FILES + "train.json",
            "2e41626c1ef91c7b1f3f2f09c0e4b80815ffe53bfecb90f266ee081ebe4c303f");
    private static final List<PublishedFile> TEST = List.of(
            PublishedFile.onGitHub(FILES + "valid.json",
                    "c18a6df946adee8d801c1f01ee293ccfea7366526e1e5e6596689824dc3f88f5"),
            PublishedFile.onGitHub(FILES + "test.json",
                    "5daabf3ac855764600e88b489db1116cb57f9ec20238f1bf5b6c34affed02428"));
    static final PublishedData DATA = new PublishedData(Stream.concat(Stream.of(TRAINING), TEST.stream()).toList(),
            "DiaASQ, by Li et al., arXiv 2211.05705; the comments are by users of Weibo", "MIT",
            Optional.of("rude words"), PhoneComments::write);

    private static final Map<Set<String>, String> LABELS = Map.of(Set.of("pos"), "positive", Set.of("neg"), "negative");
    private static final int MOST_CHARACTERS = 80;
    private static final int SHORTEST_PROMPT = 4;
    private static final int LONGEST_PROMPT = 20;
    private static final int TEST_PROMPTS = 200;

    /** @param beginning the text before the first opinion */
    private record Comment(String text, String label, String beginning) {}

    private PhoneComments() {}

    private static void write(Path sources, Path folder) {
        RecipeRows draws = new RecipeRows(folder);
        Set<Comment> training = new LinkedHashSet<>();
        Set<Comment> test = new LinkedHashSet<>();
        TRAINING.read(sources, thread -> training.addAll(comments(thread)));
        TEST.forEach(file -> file.read(sources, thread -> test.addAll(comments(thread))));
        draws.writeAll("comments", List.copyOf(training),
                comment -> Results.row("text", comment.text(), "label", comment.label()));
        draws.writeAll("texts", List.copyOf(training), comment -> Results.row("text", comment.text()));
        List<String> prompts = prompts(training);
        draws.writeAll("prompts", prompts, prompt -> Results.row("prompt", prompt));
        draws.writeAll("test",
                draws.sample(prompts(test).stream().filter(prompt -> !prompts.contains(prompt)).toList(), TEST_PROMPTS),
                prompt -> Results.row("prompt", prompt));
    }

    private static List<String> prompts(Set<Comment> comments) {
        return comments.stream().map(Comment::beginning).distinct()
                .filter(text -> text.length() >= SHORTEST_PROMPT && text.length() <= LONGEST_PROMPT).toList();
    }

    /** An opinion has its first token in the thread, its end, its text and its polarity. */
    private static List<Comment> comments(Row thread) {
        NavigableMap<Integer, Set<String>> opinions = new TreeMap<>();
        for (JsonNode opinion : thread.list("opinions")) {
            opinions.computeIfAbsent(opinion.path(0).asInt(), _ -> new HashSet<>()).add(opinion.path(3).asString(""));
        }
        List<Comment> comments = new ArrayList<>();
        int from = 0;
        for (JsonNode sentence : thread.list("sentences")) {
            List<String> tokens = List.of(thread.text(sentence, "sentences").split(" ", -1));
            SortedMap<Integer, Set<String>> own = opinions.subMap(from, from + tokens.size());
            String label = LABELS.get(own.values().stream().flatMap(Set::stream).collect(Collectors.toSet()));
            String text = text(tokens);
            if (label != null && !text.isEmpty() && text.length() <= MOST_CHARACTERS && !text.matches(".*(@|http).*")) {
                comments.add(new Comment(text, label, text(tokens.subList(0, own.firstKey() - from))));
            }
            from += tokens.size();
        }
        return comments;
    }

    /** Removes the codes of emoticons, and restores the Chinese marks. */
    private static String text(List<String> tokens) {
        return String.join("", tokens).replaceAll("\\[[^]]*]?", "").replace(',', '，').replace('?', '？').replace('!',
                '！');
    }
}
