package dev.hone.cli.recipe;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.text.DataException;
import dev.hone.text.data.file.DataFiles;

/** The data of the recipe {@code commongen}: sets of concepts, and people's sentences that use all of them. */
final class CommonGen {
    private static final String FILES = "INK-USC/CommonGen/f5a4d0140876cf862cb41ffc9aefa834d0d6d0f7/"
            + "dataset/final_data/commongen/commongen.";
    private static final Split TRAINING = new Split(
            PublishedFile.onGitHub(FILES + "train.src_alpha.txt",
                    "df8c1f7409f6f21f0908ef0f3d88d8f20a09a4df054d85b3b4acc39e51d2fe55"),
            PublishedFile.onGitHub(FILES + "train.tgt.txt",
                    "cc33cfc96d138176249e6e0b7f083282395b8c1b309e966eae4eb253ba25e48d"));
    private static final Split DEVELOPMENT = new Split(
            PublishedFile.onGitHub(FILES + "dev.src_alpha.txt",
                    "d0a4faeced8af82ad6918ee5b6dc6235c87792403926af5a42b0cbf1fa41bc20"),
            PublishedFile.onGitHub(FILES + "dev.tgt.txt",
                    "8e88da53f6ca3ce372ac33bae60c022617ee9a67d841420c330ae2f3fd0895bd"));
    static final PublishedData DATA = new PublishedData(
            List.of(TRAINING.concepts, TRAINING.sentences, DEVELOPMENT.concepts, DEVELOPMENT.sentences),
            "CommonGen 1.0, by Lin et al., arXiv 1911.03705",
            "MIT. Many sentences are captions from other corpora, which have their own terms", Optional.empty(),
            CommonGen::write);

    /** Rows for each number of concepts. Most training sets have only three. */
    private static final int TRAINED = 1000;
    private static final int TESTED = 100;

    /** Line n of one file belongs to line n of the other. */
    private record Split(PublishedFile concepts, PublishedFile sentences) {
        /** The sentences for each set of concepts. */
        Map<String, List<String>> read(Path sources) {
            List<String> sets = DataFiles.text(sources.resolve(concepts.name())).lines().toList();
            List<String> texts = DataFiles.text(sources.resolve(sentences.name())).lines().toList();
            if (sets.size() != texts.size()) {
                throw new DataException(concepts.name() + " has " + sets.size() + " lines and " + sentences.name()
                        + " has " + texts.size() + ", expected equally many. Save them again from " + concepts.address()
                        + " and " + sentences.address());
            }
            return IntStream.range(0, sets.size()).boxed().filter(line -> !texts.get(line).isBlank())
                    .collect(Collectors.groupingBy(line -> sets.get(line).strip(), LinkedHashMap::new,
                            Collectors.mapping(line -> sentence(texts.get(line).strip()), Collectors.toList())));
        }
    }

    private CommonGen() {}

    private static void write(Path sources, Path folder) {
        RecipeRows draws = new RecipeRows(folder);
        Map<String, List<String>> test = DEVELOPMENT.read(sources);
        Map<String, List<String>> training = TRAINING.read(sources);
        training.keySet().removeAll(test.keySet());
        draws.writeAll("test", draw(test, TESTED, draws), CommonGen::withReferences);
        List<Map.Entry<String, List<String>>> shown = draw(training, Math.min(TRAINED, training.size() / 2), draws);
        draws.writeAll("demonstrations", shown,
                set -> Results.row("prompt", prompt(set.getKey()), "completion", draws.pick(set.getValue())));
        shown.forEach(set -> training.remove(set.getKey()));
        draws.writeAll("prompts", draw(training, TRAINED, draws), CommonGen::withReferences);
    }

    private static List<Map.Entry<String, List<String>>> draw(Map<String, List<String>> sets, int ofEachSize,
            RecipeRows draws) {
        return sets.entrySet().stream().map(Map.Entry::copyOf)
                .collect(Collectors.groupingBy(set -> set.getKey().split(" ", -1).length, TreeMap::new,
                        Collectors.toList()))
                .values().stream().flatMap(ofSize -> draws.sample(ofSize, ofEachSize).stream()).toList();
    }

    private static Map<String, Object> withReferences(Map.Entry<String, List<String>> set) {
        return Results.row("prompt", prompt(set.getKey()), "references", set.getValue());
    }

    /** As in RL4LMs. */
    private static String prompt(String concepts) { return "generate a sentence with: " + concepts + "."; }

    /** Many captions lack the capital and the final mark. */
    private static String sentence(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1).replaceFirst("\\s*\\.?$", "")
                + (text.matches(".*[!?]") ? "" : ".");
    }
}
