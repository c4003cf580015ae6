package dev.hone.reward.metric;

import static dev.hone.reward.metric.TextMetricsGoldenTest.latin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.reward.RewardInput;
import dev.hone.reward.registry.Rule;
import dev.hone.testkit.Shared;
import dev.hone.testkit.UsedJson;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** All text metrics against values of the reference libraries, on texts in several languages and scripts. */
class EvaluationTextsTest {
    private static final double TOLERANCE = 1e-6;
    private static UsedJson text;
    private static List<UsedJson> cases;

    @BeforeAll
    static void read() {
        Optional<Path> folder = Shared.path("golden/evaluation");
        assumeTrue(folder.isPresent(), "no sample files");
        text = UsedJson.read(folder.orElseThrow().resolve("text.json"));
        cases = text.get("cases").valueStream().toList();
    }

    private static List<String> texts(UsedJson list) { return list.strings(); }

    private static void near(double found, UsedJson expected, String what) {
        double value = expected.doubleValue();
        assertThat(found).as(what).isCloseTo(value, within(TOLERANCE * Math.max(1, Math.abs(value))));
    }

    private static List<String> answers(String field) {
        return cases.stream().map(each -> each.get(field).stringValue()).toList();
    }

    private static List<List<String>> references(boolean first) {
        return cases.stream().map(each -> texts(each.get("references")))
                .map(all -> first ? all.subList(0, 1) : all).toList();
    }

    @Test
    void tokensOfSacreBleu() {
        for (UsedJson each : cases) {
            for (BleuTokens tokens : EnumSet.complementOf(EnumSet.of(BleuTokens.NONE))) {
                assertThat(tokens.split(each.get("hypothesis").stringValue().stripTrailing()))
                        .as(tokens + " " + each.get("id").stringValue())
                        .isEqualTo(texts(each.get("sacrebleu_tokens").get(tokens.label())));
                near(new Bleu(tokens, Bleu.Smoothing.EXP).score(each.get("hypothesis").stringValue(),
                        texts(each.get("references"))), each.get("bleu").get(tokens.label()),
                        tokens + " " + each.get("id").stringValue());
            }
        }
    }

    @Test
    void bleuOfSets() {
        Map<String, Bleu> kinds = new LinkedHashMap<>();
        for (BleuTokens tokens : BleuTokens.values()) {
            kinds.put(tokens.label(), new Bleu(tokens, Bleu.Smoothing.EXP));
        }
        kinds.put("13a_none", new Bleu(BleuTokens.V13A, Bleu.Smoothing.NONE));
        sets((set, answers, references) -> kinds.forEach((name, bleu) -> {
            UsedJson expected = set.get("bleu").get(name);
            near(bleu.score(answers, references), expected.get("score"), name);
            double[] sums = sums(bleu, answers, references);
            for (int n = 0; n < 4; n++) {
                near(sums[n], expected.get("counts").get(n), name);
                near(sums[4 + n], expected.get("totals").get(n), name);
                near(bleu.parts(sums, false).precisions().get(n), expected.get("precisions").get(n), name);
            }
            near(sums[8], expected.get("hypothesis_length"), name);
            near(sums[9], expected.get("reference_length"), name);
            near(bleu.parts(sums, false).brevity(), expected.get("brevity_penalty"), name);
            signature(bleu, references, expected);
        }));
        UsedJson plain = text.get("corpus").get("bleu_rl4lms");
        SetMetric bleu = Bleu.withoutSmoothing();
        near(bleu.score(answers("hypothesis"), references(false)), plain.get("bleu"), "RL4LMs");
        double[] sums = sums(bleu, answers("hypothesis"), references(false));
        near(sums[8], plain.get("hypothesis_length"), "RL4LMs");
        near(sums[9], plain.get("reference_length"), "RL4LMs");
        Bleu.Parts parts = new Bleu(BleuTokens.NONE, Bleu.Smoothing.NONE).parts(sums, false);
        near(parts.brevity(), plain.get("brevity_penalty"), "RL4LMs");
        for (int n = 0; n < 4; n++) { near(parts.precisions().get(n) / 100, plain.get("precisions").get(n), "RL4LMs"); }
        assertThat(bleu.signature(1)).startsWith("nrefs:1|case:mixed|eff:no|tok:none|smooth:none|length:shortest|");
    }

    /** The signature of sacreBLEU, but for the version. */
    private static void signature(SetMetric metric, List<List<String>> references, UsedJson expected) {
        assertThat(metric.signature(references.stream().allMatch(row -> row.size() == 1) ? 1 : 0)
                .replaceFirst("version:.*", ""))
                .isEqualTo(expected.get("signature").stringValue().replaceFirst("version:.*", ""));
    }

    private static double[] sums(SetMetric metric, List<String> answers, List<List<String>> references) {
        double[] sums = metric.counts(answers.getFirst(), references.getFirst());
        for (int i = 1; i < answers.size(); i++) {
            double[] counts = metric.counts(answers.get(i), references.get(i));
            for (int k = 0; k < sums.length; k++) { sums[k] += counts[k]; }
        }
        return sums;
    }

    @Test
    void chrfAndTerOfSets() {
        sets((set, answers, references) -> {
            Map.of("chrf", new Chrf(0), "chrf++", new Chrf(2)).forEach((name, chrf) -> {
                UsedJson expected = set.get("chrf").get(name);
                near(chrf.score(answers, references), expected.get("score"), name);
                signature(chrf, references, expected);
            });
            Map.of("ter", TerWords.DEFAULT, "ter_normalized_asian", TerWords.ASIAN).forEach((name, words) -> {
                UsedJson expected = set.get("ter").get(name);
                near(Ter.metric(words).score(answers, references), expected.get("score"), name);
                double[] sums = sums(Ter.metric(words), answers, references);
                near(sums[0], expected.get("edits"), name);
                near(sums[1], expected.get("reference_length"), name);
                signature(Ter.metric(words), references, expected);
            });
        });
        for (UsedJson each : cases) {
            String answer = each.get("hypothesis").stringValue();
            List<String> references = texts(each.get("references"));
            near(new Chrf(0).score(answer, references), each.get("chrf").get("chrf"),
                    "chrF " + each.get("id").stringValue());
            near(new Chrf(2).score(answer, references), each.get("chrf").get("chrf++"),
                    "chrF++ " + each.get("id").stringValue());
            near(Ter.score(answer, references), each.get("ter").get("ter"), "TER " + each.get("id").stringValue());
        }
    }

    private interface SetCheck {
        void check(UsedJson set, List<String> answers, List<List<String>> references);
    }

    private static void sets(SetCheck check) {
        UsedJson corpus = text.get("corpus");
        check.check(corpus.get("all_references"), answers("hypothesis"), references(false));
        check.check(corpus.get("first_reference"), answers("hypothesis"), references(true));
        check.check(corpus.get("other_hypothesis_all_references"), answers("other_hypothesis"), references(false));
    }

    @Test
    void rougeWithLinesAndStems() {
        Map<Rouge.Kind, String> names = Map.of(Rouge.Kind.N1, "rouge1", Rouge.Kind.N2, "rouge2", Rouge.Kind.L, "rougeL",
                Rouge.Kind.LSUM, "rougeLsum");
        names.forEach((kind, name) -> {
            rouge(kind, false, "plain", name);
            rouge(kind, true, "stemmed", name);
        });
        rouge(Rouge.Kind.LSUM_SENTENCES, true, "stemmed_split", "rougeLsum");
        for (UsedJson each : cases) {
            near(Rouge.max(latin(each.get("hypothesis").stringValue()), texts(each.get("references"))),
                    each.get("rouge_l_max_rl4lms"), "ROUGE-L max " + each.get("id").stringValue());
        }
        near(SetMetric.mean("", Rouge::max).score(latinAnswers(), references(false)),
                text.get("corpus").get("rouge_l_max_rl4lms"), "ROUGE-L max");
    }

    private static List<String> latinAnswers() {
        return answers("hypothesis").stream().map(TextMetricsGoldenTest::latin).toList();
    }

    private static void rouge(Rouge.Kind kind, boolean stemmed, String form, String name) {
        for (boolean first : new boolean[]{false, true}) {
            String references = first ? "first_reference" : "best_reference";
            for (UsedJson each : cases) {
                List<String> all = texts(each.get("references"));
                Rouge found = Rouge.best(kind, latin(each.get("hypothesis").stringValue()),
                        first ? all.subList(0, 1) : all,
                        stemmed);
                UsedJson expected = each.get("rouge_" + references).get(form).get(name);
                String what = name + " " + form + " " + each.get("id").stringValue();
                near(found.precision(), expected.get("precision"), what);
                near(found.recall(), expected.get("recall"), what);
                near(found.f(), expected.get("f"), what);
            }
            near(Rouge.metric(kind, stemmed).score(latinAnswers(), references(first)),
                    text.get("corpus").get("rouge_f_mean_" + references).get(form).get(name), name + form);
        }
    }

    @Test
    void englishSentencesAndWords() {
        for (UsedJson each : cases) {
            String answer = each.get("hypothesis").stringValue();
            assertThat(EnglishText.sentences(answer)).isEqualTo(texts(each.get("sentences")));
            UsedJson meteor = each.get("meteor").get("word_tokenize");
            assertThat(EnglishText.words(answer)).isEqualTo(texts(meteor.get("tokens")));
            for (int i = 0; i < each.get("references").size(); i++) {
                assertThat(EnglishText.words(each.get("references").get(i).stringValue()))
                        .isEqualTo(texts(meteor.get("reference_tokens").get(i)));
            }
        }
    }

    @Test
    void theLongRunsOfACollapsedModelAreSplit() {
        String marks = "!".repeat(50_000);
        assertThat(EnglishText.words(marks)).hasSize(marks.length());
        assertThat(EnglishText.sentences(marks + " Yes. A" + marks + "a")).containsExactly(marks, "Yes.",
                "A" + marks + "a");
    }

    @Test
    void meteorWithAndWithoutSynonyms() {
        Map<Meteor.Words, String> forms = Map.of(Meteor.Words.BLANKS, "split", Meteor.Words.TREEBANK, "word_tokenize");
        forms.forEach((words, form) -> {
            Meteor plain = new Meteor(words, Optional.empty());
            Meteor full = new Meteor(words, Optional.of(WordNet::synonyms));
            for (UsedJson each : cases) {
                String answer = each.get("hypothesis").stringValue();
                List<String> references = texts(each.get("references"));
                UsedJson expected = each.get("meteor").get(form);
                String what = form + " " + each.get("id").stringValue();
                near(plain.score(answer, references), expected.get("without_wordnet"), what);
                near(full.score(answer, references), expected.get("with_wordnet"), what);
                assertThat(plain.split(answer)).as(what).isEqualTo(lower(expected.get("tokens")));
                for (int i = 0; i < references.size(); i++) {
                    assertThat(plain.split(references.get(i)))
                            .isEqualTo(lower(expected.get("reference_tokens").get(i)));
                }
                List<Meteor.Match> matches = full.matches(full.split(answer), full.split(references.getFirst()));
                assertThat(matches.stream().map(match -> List.of(match.candidate(), match.other()))).as(what)
                        .isEqualTo(expected.get("first_reference_alignment").valueStream()
                                .map(pair -> List.of(pair.get(0).intValue(), pair.get(1).intValue())).toList());
                assertThat(Meteor.chunks(matches)).isEqualTo(expected.get("first_reference_chunks").intValue());
            }
            UsedJson mean = text.get("corpus").get("meteor_mean").get(form);
            near(full.metric().score(answers("hypothesis"), references(false)), mean.get("with_wordnet"), form);
            near(plain.metric().score(answers("hypothesis"), references(false)), mean.get("without_wordnet"), form);
        });
        text.get("wordnet_synonyms_of_stems").forEachEntry((stem, words) -> assertThat(WordNet.synonyms(stem)).as(stem)
                .containsExactlyInAnyOrderElementsOf(words.strings()));
    }

    private static List<String> lower(UsedJson words) {
        return words.strings().stream().map(word -> word.toLowerCase(Locale.ROOT)).toList();
    }

    @Test
    void ciderOnTheSameWords() {
        List<List<List<String>>> references = cases.stream().map(each -> each.get("ptb_tokens").get("references")
                .valueStream().map(words -> NGrams.words(words.stringValue())).toList()).toList();
        Cider cider = Cider.ofWords(references);
        double sum = 0;
        for (int i = 0; i < cases.size(); i++) {
            double found = cider.scoreWords(
                    NGrams.words(cases.get(i).get("ptb_tokens").get("hypothesis").stringValue()), references.get(i));
            near(found, cases.get(i).get("cider_d"), "CIDEr-D " + cases.get(i).get("id").stringValue());
            sum += found;
        }
        near(sum / cases.size(), text.get("corpus").get("cider_d"), "CIDEr-D");
        // two words that Stanford's tokenizer splits in another way
        List<List<String>> others = answers("other_hypothesis").stream().map(answer -> NGrams
                .words(String.join(" ", Cider.words(answer)).replace("。", " 。").replace("< b >", "<b>"))).toList();
        near(IntStream.range(0, others.size())
                .mapToDouble(i -> cider.scoreWords(others.get(i), references.get(i))).average()
                .orElseThrow(), text.get("corpus").get("cider_d_other_hypothesis"), "CIDEr-D with own words");
    }

    /** Runs the other tests, which read the values. */
    @Test
    void everyValueIsTested() {
        tokensOfSacreBleu();
        bleuOfSets();
        chrfAndTerOfSets();
        rougeWithLinesAndStems();
        englishSentencesAndWords();
        meteorWithAndWithoutSynonyms();
        ciderOnTheSameWords();
        text.requireUsed(Map.of("\\.versions\\..*", "of the reference libraries", "\\.paired\\..*",
                "read by StatisticsGoldenTest in module eval", ".*\\.(13a_(lower|floor|add_k)|ter_no_punct_case)\\..*",
                "not offered"));
    }

    @Test
    void parentOfTables() {
        UsedJson table = UsedJson.read(Shared.path("golden/evaluation/table.json").orElseThrow());
        List<Parent> official = new ArrayList<>();
        for (UsedJson each : table.get("cases")) {
            List<String> references = texts(each.get("detokenised_references"));
            String answer = each.get("detokenised_answer").stringValue();
            Map.of("parent", Double.NaN, "parent_lambda_half", 0.5).forEach((name, weight) -> {
                Parent found = Parent.best(answer, references, values(each.get("precision_table")),
                        values(each.get("recall_table")), weight);
                String what = name + each.get("row").get("example_id").json();
                near(found.precision(), each.get(name).get("precision"), what);
                near(found.recall(), each.get(name).get("recall"), what);
                near(found.f(), each.get(name).get("f"), what);
                if (weight.isNaN()) { official.add(found); }
            });
            rowOfTotto(each);
        }
        table.get("corpus").forEachEntry((name, expected) -> {
            int[] rows = expected.get("rows").ints();
            near(mean(rows, row -> official.get(row).precision()), expected.get("parent_precision"), name);
            near(mean(rows, row -> official.get(row).recall()), expected.get("parent_recall"), name);
            near(mean(rows, row -> official.get(row).f()), expected.get("parent_f"), name);
            List<UsedJson> chosen = Arrays.stream(rows).mapToObj(table.get("cases")::get).toList();
            List<String> answers = chosen.stream().map(each -> each.get("detokenised_answer").stringValue()).toList();
            List<List<String>> references = chosen.stream().map(each -> texts(each.get("detokenised_references")))
                    .toList();
            Bleu bleu = Bleu.defaults();
            near(bleu.score(answers, references), expected.get("bleu"), name);
            near(sums(bleu, answers, references)[8], expected.get("bleu_hypothesis_length"), name);
            near(sums(bleu, answers, references)[9], expected.get("bleu_reference_length"), name);
        });
        table.requireUsed(Map.of("\\.versions\\..*", "of the reference libraries"));
    }

    private static double mean(int[] rows, IntToDoubleFunction value) {
        return Arrays.stream(rows).mapToDouble(value).average().orElseThrow();
    }

    private static void rowOfTotto(UsedJson given) {
        Map<String, String> columns = new HashMap<>();
        given.get("row").json().forEachEntry(
                (name, value) -> columns.put(name, value.isString() ? value.stringValue() : value.toString()));
        TableRow row = TableRow.read(columns, "sentence_annotations");
        assertThat(row.values()).map(value -> value.toLowerCase(Locale.ROOT))
                .isEqualTo(values(given.get("precision_table")));
        assertThat(row.chosen()).map(value -> value.toLowerCase(Locale.ROOT))
                .isEqualTo(values(given.get("recall_table")));
        near(Rule.of("parent").score(RewardInput.text("", given.get("answer").stringValue(), columns)).total(),
                given.get("parent").get("f"), "parent");
    }

    private static List<String> values(UsedJson table) {
        return Arrays.stream(table.stringValue().split("\t")).map(cell -> cell.split("\\|\\|\\|", 2)[1]).toList();
    }

    @Test
    void diversityOfAnswers() {
        UsedJson golden = UsedJson.read(Shared.path("golden/evaluation/diversity.json").orElseThrow());
        List<String> answers = texts(golden.get("texts"));
        golden.get("sets").forEachEntry((name, expected) -> {
            List<List<String>> words = Diversity.words(answers, name.equals("gem"));
            assertThat(words).isEqualTo(expected.get("tokens").valueStream().map(UsedJson::strings).toList());
            Map<String, Double> found = new HashMap<>(Diversity.of(answers, name.equals("gem")));
            found.put("msttr-20", Diversity.msttr(words.stream().flatMap(List::stream).toList(), 20).orElseThrow());
            expected.forEachEntry((figure, value) -> {
                if (!figure.equals("tokens")) {
                    assertThat(found).containsKey(figure);
                    near(found.getOrDefault(figure, 0.0), value, name + " " + figure);
                }
            });
        });
        golden.requireUsed(Map.of("\\.versions\\..*", "of the reference libraries"));
    }

    @Test
    void exactMatchAndF1() {
        UsedJson squad = UsedJson.read(Shared.path("golden/evaluation/answers.json").orElseThrow()).get("squad");
        Map<String, Double> sums = new HashMap<>();
        for (UsedJson each : squad.get("cases")) {
            String answer = each.get("answer").stringValue();
            List<String> references = texts(each.get("references"));
            assertThat(AnswerWords.normalised(answer)).isEqualTo(each.get("normalised").stringValue());
            // SQuAD reads a Chinese sentence as one word and keeps its punctuation. ScriptsTest has Hone's values.
            String scored = Scripts.occurIn(answer) ? "other" : answer;
            Map.of("exact", AnswerWords.exact(scored, references), "exact_v2", AnswerWords.exact(scored, references),
                    "f1_v2", AnswerWords.f1(scored, references))
                    .forEach((name, found) -> {
                        near(found, each.get(name), name + " " + answer);
                        sums.merge(name, found, Double::sum);
                    });
        }
        sums.forEach((name, sum) -> near(100 * sum / squad.get("cases").size(), squad.get(name), name));
        squad.requireUsed(Map.of(".*\\.f1", "SQuAD 1.1 is not offered"));
    }
}
