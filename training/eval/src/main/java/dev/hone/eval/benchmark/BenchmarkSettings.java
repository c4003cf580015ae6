package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** Settings of a benchmark run. */
@SettingGroup("Benchmark")
public record BenchmarkSettings(
        @Setting(names = Setting.Names.DATASET, required = true, doc = "Files of a benchmark as they are published: MMLU, ARC, HellaSwag, GSM8K, IFEval and others of docs/evaluation.md.")
        List<String> data,
        @Setting(doc = "Name of the benchmark. Default: detected from the fields.")
        Optional<Suite> suite,
        @Setting(doc = "Column with the questions, in place of question; empty = as published.")
        String promptField,
        @Setting(doc = "Column with the answers, in place of answer; empty = as published.")
        String completionField,
        @Setting(doc = "Columns for other fields of the benchmark, such as choices=alternatives or label=gold.")
        Map<String, String> columns,
        @Setting(value = "false", doc = "Skip and count unusable rows instead of stopping.")
        boolean skipBadRows,
        @Setting(value = "0", min = 0, aliases = "num_fewshot", doc = "Number of example questions with answers"
                + " before each question.")
        int shots,
        @Setting(names = Setting.Names.DATASET, doc = "File with these questions, such as the dev or train part of the benchmark.")
        List<String> shotData,
        @Setting(files = true, doc = "Text before the questions; empty = the benchmark's own.")
        String description,
        @Setting(names = Setting.Names.MODEL, doc = "Folder of another model that is compared on the same questions.")
        Optional<Path> before,
        @Setting(doc = "Use the chat template. Default: with chat_template_kwargs, and for IFEval if the model has one.")
        Optional<Boolean> chat,
        @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none for plain text; empty ="
                + " the model's template.")
        String chatTemplate,
        @Setting(doc = "Variables of the chat template, such as enable_thinking=false.")
        Map<String, String> chatTemplateKwargs,
        @Setting(min = 1, aliases = "max_new_tokens", doc = "Maximum length of a generated answer in tokens."
                + " Default: 256, 1,280 for IFEval, 1,024 for HumanEval, 2,048 for MMLU-Pro.")
        Optional<Integer> maxCompletionLength,
        @Setting(value = "false", doc = "Also report acc_mutual_info: the choice whose probability the question"
                + " raises most. It reads each choice a second time, without the question.")
        boolean mutualInfo,
        @Setting(value = "0", min = 0, aliases = "limit", doc = "Maximum number of questions, from the first"
                + " one; 0 = all.")
        int maxSamples,
        @Setting(value = "false", doc = "Run the programs that the model writes for HumanEval and MBPP.")
        boolean runPrograms,
        @Setting(doc = "Empty = programs are isolated from files, network and other processes; none = not isolated;"
                + " or a command prefix such as docker run … IMAGE. See docs/rewards.md#isolation.")
        String sandbox,
        @Setting(value = "1", min = 1, doc = "Programs for each question: 1 for pass@1, at least 10 for pass@10.")
        int samples,
        @Setting(value = "0.8", above = 0, doc = "Sampling temperature if there are several programs per question. A"
                + " single program is decoded greedily.")
        double temperature,
        @Setting(value = "42", doc = "Seed for choosing example questions and for sampling.")
        long seed,
        @Setting(doc = "Folder for benchmark.json and answers.jsonl. Default: no files are written.")
        Optional<Path> out) {
    public BenchmarkSettings {
        data = List.copyOf(data);
        shotData = List.copyOf(shotData);
        columns = Map.copyOf(columns);
        new Checks().require(shots == 0 || !shotData.isEmpty(), "shots", shots, "0 without shot_data",
                "Name the file with the example questions, such as the dev part.").done();
    }

    /** The columns that the user has named, by the fields of the benchmark. */
    Map<String, String> named() {
        Map<String, String> named = new TreeMap<>(Map.of("question", promptField, "answer", completionField));
        named.values().removeIf(String::isEmpty);
        named.putAll(columns);
        return named;
    }
}
