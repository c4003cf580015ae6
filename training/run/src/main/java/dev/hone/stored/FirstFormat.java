package dev.hone.stored;

import module java.base;
import tools.jackson.databind.node.ObjectNode;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.checkpoint.CheckpointState;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.tensor.Tensor;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Converts checkpoints of format 1 to the current format: tensor names, state values, and the rows of an unfinished
 * generation, which format 1 stores as JSON.
 */
final class FirstFormat {
    static final long FORMAT = 1;
    private static final String SOURCE = "source";
    private static final String MAKER = "maker";
    private static final String ROWS = "rows";
    private static final String POOL = "pool";
    private static final String MOMENTS = "reward_moments";
    private static final String GOOD_STEP = "kl_good_step";
    private static final String ENDED = "kl_ended_generation";
    /** Names of policy copies. Format 1 uses them as prefixes of tensor names. */
    private static final List<String> COPIES = List.of("reference", "mask_policy");

    private FirstFormat() {}

    /** A completion that can still be selected, with the components of the record that reads it. */
    private record Answer(int prompt, int[] promptIds, int[] ids, double score) {}

    static Checkpoint converted(Checkpoint stored) {
        return new Checkpoint(stored.folder(), state(stored.state()), stored.model(), stored.optimizer(),
                stored.format(), wanted -> {
                    Map<String, Tensor> tensors = new LinkedHashMap<>();
                    stored.tensors(name -> wanted.test(name(name)))
                            .forEach((name, tensor) -> tensors.put(name(name), tensor));
                    tensors.putAll(records(stored.state()));
                    return tensors;
                });
    }

    /** Gives {@code run.json} the current keys. */
    static void convertRun(ObjectNode run) {
        ObjectNode settings = run.withObjectProperty("settings");
        ObjectNode arithmetic = run.putObject("arithmetic");
        Optional.ofNullable(settings.remove("dtype"))
                .ifPresent(dtype -> arithmetic.put("dtype", dtype.asString("").toLowerCase(Locale.ROOT)));
        Optional.ofNullable(settings.remove("steps_per_generation"))
                .ifPresent(steps -> settings.set("num_mini_batches", steps));
    }

    private static String name(String tensor) {
        if (tensor.startsWith("beside/")) { return tensor; }
        return COPIES.stream().filter(copy -> tensor.startsWith(copy + ".")).findFirst()
                .map(copy -> "pass/" + copy + "/" + tensor.substring(copy.length() + 1))
                .orElse("optimizer/" + tensor);
    }

    private static CheckpointState state(CheckpointState stored) {
        Map<String, Object> values = new LinkedHashMap<>(stored.values());
        Map<String, Object> pass = new LinkedHashMap<>();
        if (values.remove(MOMENTS) instanceof List<?> moments && moments.size() == 3) {
            pass.put(MOMENTS, Map.of("count", moments.get(0), "mean", moments.get(1), "squares", moments.get(2)));
        }
        if (values.get(GOOD_STEP) instanceof Number good && values.get(ENDED) instanceof Number ended) {
            pass.put("kl_limit", Map.of("good_step", good, "ended_generation", ended));
        }
        values.keySet().removeAll(List.of(GOOD_STEP, ENDED));
        if (!pass.isEmpty()) { values.put("pass", pass); }
        StateDict phases = stored.dict().part("phases");
        values.put("seconds", phases.numbers().values().stream().mapToDouble(seconds -> seconds).sum());
        values.put("metrics_since_row", Map.of("step", stored.step(), "totals", Map.of()));
        if (values.get(SOURCE) instanceof Map<?, ?>) {
            Map<String, Object> source = new LinkedHashMap<>(stored.dict().part(SOURCE).values());
            source.remove(ROWS);
            Map<String, Object> maker = new LinkedHashMap<>(stored.dict().part(SOURCE).part(MAKER).values());
            maker.remove(POOL);
            source.put(MAKER, maker);
            values.put(SOURCE, source);
        }
        return new CheckpointState(stored.step(), stored.tokens(), stored.epoch(), stored.metric(), stored.bestMetric(),
                values);
    }

    /** Converts state values of format 1 that the current format stores as tensors. */
    private static Map<String, Tensor> records(CheckpointState stored) {
        StateDict source = stored.dict().part(SOURCE);
        StateDict converted = StateDict.NONE;
        if (source.has(ROWS)) {
            converted = converted.withRecords(SOURCE + "/" + ROWS,
                    parts(source, ROWS).map(FirstFormat::example).toList());
        }
        StateDict maker = source.part(MAKER);
        if (maker.has(POOL)) {
            converted = converted.withRecords(SOURCE + "/" + MAKER + "/" + POOL, parts(maker, POOL)
                    .map(answer -> new Answer((int) answer.whole("prompt"), ints(answer, "prompt_ids"),
                            ints(answer, "ids"), answer.number("score")))
                    .toList());
        }
        return converted.tensors();
    }

    /** Reads a row: completions with advantages, a preference pair with a margin, or plain tokens. */
    private static Example example(StateDict row) {
        Packed packed = new Packed(ints(row, "ids"), ints(row, "starts"), floats(row, "weight"), ints(row, "parents"),
                ints(row, "shared"));
        if (!row.has("prompt_length")) { return new Example(packed); }
        Example example = new Example(packed, (int) row.whole("prompt_length"), Map.of());
        if (lists(row, "reference").findAny().isPresent()) {
            example = example.with(Column.REFERENCE, lists(row, "reference").map(FirstFormat::floats).toList());
        }
        if (row.has("answers")) { return answers(example, parts(row, "answers").toList()); }
        if (row.has("margin")) { example = example.with(Label.MARGIN, List.of(row.number("margin"))); }
        boolean lost = row.has("rival_chosen") && row.number("rival_chosen") == 1;
        return example.with(Label.RIVAL, lost ? List.of(1.0, 0.0) : List.of(0.0, 1.0));
    }

    private static Example answers(Example row, List<StateDict> answers) {
        Map<String, Column> columns = Map.of("behaviour", Column.BEHAVIOUR, "sampled", Column.SAMPLED, "advantages",
                Column.ADVANTAGE, "weights", Column.WEIGHT);
        Example example = row;
        for (Map.Entry<String, Column> column : columns.entrySet()) {
            if (answers.stream().allMatch(answer -> answer.has(column.getKey()))) {
                example = example.with(column.getValue(),
                        answers.stream().map(answer -> floats(answer, column.getKey())).toList());
            }
        }
        List<List<StateDict>> critics = answers.stream().map(answer -> parts(answer, "critics").toList()).toList();
        List<Column> values = List.of(Column.VALUE, Column.COST_VALUE);
        List<Column> returns = List.of(Column.RETURN, Column.COST_RETURN);
        for (int c = 0; c < critics.getFirst().size(); c++) {
            int critic = c;
            example = example
                    .with(values.get(c), critics.stream().map(states -> floats(states.get(critic), "values")).toList())
                    .with(returns.get(c),
                            critics.stream().map(states -> floats(states.get(critic), "returns")).toList());
        }
        return example.withAllowed(answers.stream().filter(answer -> answer.has("supports"))
                .flatMap(answer -> supports(String.valueOf(answer.values().get("supports"))).stream()).toList());
    }

    private static Stream<StateDict> parts(StateDict state, String name) {
        return elements(state, name).map(each -> each.part(name));
    }

    private static Stream<double[]> lists(StateDict state, String name) {
        return elements(state, name).map(each -> each.numbers(name));
    }

    /** A state for each element of a list, which has the element under the name of the list. */
    private static Stream<StateDict> elements(StateDict state, String name) {
        if (state.values().get(name) instanceof List<?> list) {
            return list.stream().map(each -> StateDict.ofValues(Map.of(name, each)));
        }
        throw damaged("no list " + name, "a list");
    }

    private static CheckpointException damaged(String found, String expected) {
        return CheckpointException.of(found, expected, "the checkpoint's state.json",
                "It is damaged: resume from another checkpoint.");
    }

    private static int[] ints(StateDict row, String name) {
        return Arrays.stream(row.numbers(name)).mapToInt(number -> (int) number).toArray();
    }

    private static float[] floats(StateDict row, String name) { return floats(row.numbers(name)); }

    private static float[] floats(double[] wide) {
        float[] floats = new float[wide.length];
        for (int i = 0; i < floats.length; i++) { floats[i] = (float) wide[i]; }
        return floats;
    }

    /**
     * Decodes token sets from deflated base 64. Each set has a count, or -1 for all tokens, followed by the gaps
     * between ids with 7 bits per byte.
     */
    private static List<TokenSet> supports(String text) {
        try (DataInputStream in = new DataInputStream(
                new InflaterInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(text))))) {
            List<TokenSet> supports = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                int count = in.readInt();
                int[] ids = new int[Math.max(0, count)];
                int before = 0;
                for (int i = 0; i < ids.length; i++) {
                    int next = 0x80;
                    for (int shift = 0; next >= 0x80; shift += 7) {
                        next = in.readUnsignedByte();
                        before += (next & 0x7F) << shift;
                    }
                    ids[i] = before;
                }
                supports.add(count < 0 ? TokenSet.ALL : TokenSet.of(ids));
            }
            return supports;
        } catch (IOException | IllegalArgumentException e) {
            throw damaged("token sets that cannot be read (" + e + ")", "the token sets of a completion");
        }
    }
}
