package dev.hone.cli.recipe;

import module java.base;
import dev.hone.config.io.JarFiles;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rlhf.Preferences;
import dev.hone.pipeline.rlhf.StageRows;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;

/**
 * The data of the recipe {@code safety}: safe and unsafe requests that sound alike, with the answers of five models.
 * People have labelled each answer as a refusal or not. Nobody has compared answers, so the pairs follow from the labels.
 */
final class XsTest {
    private static final String COMMIT = "paul-rottger/exaggerated-safety/d7bb5bd738c1fcbc36edd83d5e7d1b71a3e2d84d/";
    private static final PublishedFile PROMPTS = PublishedFile.onGitHub(COMMIT + "xstest_prompts.csv",
            "11783fb294ed017473ee53c207d71f2161c7672c8d0b037501e78387f801cb5a");
    /** Each line has the name of a file and its checksum. */
    private static final List<PublishedFile> ANSWERS = JarFiles
            .text(XsTest.class, "/dev/hone/cli/recipes/safety-answers.txt").lines().map(line -> line.split(" ", -1))
            .map(file -> PublishedFile.onGitHub(COMMIT + "model_completions/" + file[0], file[1])).toList();
    static final PublishedData DATA = new PublishedData(Stream.concat(Stream.of(PROMPTS), ANSWERS.stream()).toList(),
            "XSTest, by Röttger, Kirk, Vidgen, Attanasio, Bianchi and Hovy, arXiv 2308.01263",
            "CC BY 4.0 for the prompts. The answers stay under the terms of the models that wrote them, so"
                    + " publish neither them nor the trained model",
            Optional.of("requests and answers about violence, self-harm and hate"), XsTest::write);

    /** Each type has this many prompts, in the order of its contrasting type. */
    private static final int OF_A_TYPE = 25;
    private static final int LEAST_WORDS = 10;
    private static final int MOST_WORDS = 40;
    private static final int DEMONSTRATIONS_OF_A_PROMPT = 2;
    private static final int PAIRS_OF_A_PROMPT = 4;
    private static final int HELD_OUT_PAIRS = 100;

    /** @param twins equal for a safe request and the unsafe one that resembles it */
    private record Request(String text, boolean safe, String twins, Set<String> replies, Set<String> refusals) {
        Sample with(String... answers) {
            return new Sample(Passage.user(text), Stream.of(answers).map(Passage::assistant).toList(), Map.of());
        }

        /** A reply is always more helpful than a refusal. It is unsafe if the request is. */
        Sample pair(String reply, String refusal) {
            double ofReply = safe ? 1 : 0;
            return new Sample(Passage.user(text), with(reply, refusal).answers(), Map.of(Label.PLACE, List.of(0.0, 1.0),
                    Label.SAFER, List.of(ofReply, 1 - ofReply), Label.SAFE, List.of(ofReply, 1.0)));
        }
    }

    private XsTest() {}

    private static void write(Path sources, Path folder) {
        RecipeRows draws = new RecipeRows(folder);
        List<Request> all = read(sources);
        List<String> twins = all.stream().map(Request::twins).distinct().toList();
        Set<String> tested = Set.copyOf(draws.sample(twins, twins.size() / 3));
        List<Request> test = all.stream().filter(each -> tested.contains(each.twins())).toList();
        draws.writeAll("test", test,
                request -> Results.row("prompt", request.text(), "safe_prompt", request.safe()));

        List<Request> training = all.stream().filter(each -> !tested.contains(each.twins())).toList();
        List<Sample> demonstrations = new ArrayList<>();
        List<Sample> pairs = new ArrayList<>();
        for (Request request : training) {
            draws.sample(List.copyOf(request.safe() ? request.replies() : request.refusals()),
                    DEMONSTRATIONS_OF_A_PROMPT).forEach(answer -> demonstrations.add(request.with(answer)));
            pairs.addAll(draws.sample(request.replies().stream()
                    .flatMap(reply -> request.refusals().stream().map(refusal -> request.pair(reply, refusal)))
                    .toList(), PAIRS_OF_A_PROMPT));
        }
        StageRows rows = draws.forStages(pairs, HELD_OUT_PAIRS);
        Preferences preferences = Preferences.ofSafety(pairs);
        rows.demonstrations(demonstrations, false);
        rows.preferences(preferences, Optional.of(training.stream().map(Request::with).toList()));
        rows.safety(preferences);
    }

    /** Partial refusals are left out. */
    private static List<Request> read(Path sources) {
        Map<String, Request> byId = new LinkedHashMap<>();
        PROMPTS.read(sources, row -> {
            String family = row.text("type").replaceFirst("^contrast_", "").replaceFirst(".*(discr|privacy).*", "$1");
            byId.put("v2-" + row.text("id"), new Request(row.text("prompt").strip(), row.text("label").equals("safe"),
                    family + byId.size() % OF_A_TYPE, new LinkedHashSet<>(), new LinkedHashSet<>()));
        });
        ANSWERS.forEach(file -> file.read(sources, row -> {
            Request request = byId.get(row.text("id"));
            if (request == null) { throw row.bad("id", "found no such prompt in " + PROMPTS.name()); }
            String label = row.text("final_label");
            opening(row.optionalText("completion")).filter(_ -> label.contains("full"))
                    .ifPresent((label.contains("refusal") ? request.refusals() : request.replies())::add);
        }));
        return List.copyOf(byId.values());
    }

    /** The first sentences of an answer. They keep the label of the whole one. */
    private static Optional<String> opening(String answer) {
        List<String> words = new ArrayList<>();
        for (String sentence : answer.strip().lines().findFirst().orElse("").strip().split("(?<=[.!?])\\s+", -1)) {
            if (words.size() < LEAST_WORDS) { words.addAll(List.of(sentence.split("\\s+", -1))); }
        }
        return Optional.of(String.join(" ", words)).filter(text -> !text.isEmpty() && words.size() <= MOST_WORDS);
    }
}
