package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelSpec;
import dev.hone.model.backbone.Model;
import dev.hone.model.backbone.Vision;
import dev.hone.model.family.ExpertLayout;
import dev.hone.model.family.Families;
import dev.hone.model.family.StoredNames;
import dev.hone.model.layer.DerivedTensors;
import dev.hone.model.layer.DerivedTensors.Derived;
import dev.hone.model.layer.StoredTensors;
import dev.hone.tensor.DType;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.safetensors.SafetensorsEntry;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.tensor.safetensors.TensorInfo;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The names and shapes that PEFT gives to the tensors of an adapter, where they differ from those in memory.
 * The modules of a multimodal model have the paths of its wrapper. Experts that are stacked in the model's
 * files are PEFT's {@code target_parameters}, with one pair of factors for all experts of a projection.
 */
record PeftLayout(String prefix, StoredNames names, HubConfig model, int experts, boolean stacksExperts) {
    static final String PARAMETERS = "target_parameters";
    private static final Pattern EXPERT = Pattern.compile("(.*\\.experts)\\.\\d+\\.(gate_up_proj|up_proj|down_proj)");
    private static final Pattern NUMBERED = Pattern.compile("\\.experts\\.\\d+\\.");
    private static final Pattern FACTOR = Pattern.compile("(.*)\\.lora_(?:embedding_)?([AB])(?:\\.weight)?");
    private static final Pattern STACKED = Pattern.compile("\\.experts\\.(base_layer\\.)?lora_");
    private static final Pattern PROJECTOR = Pattern.compile("projector|connector|merger|embedding_projection");
    /** PEFT wraps the experts once for each projection; gate and up are inside if both have factors. */
    private static final String INNER = ".base_layer";

    static PeftLayout of(Model model, AdapterSpec spec) {
        HubConfig config = model.backbone().config();
        StoredNames names = Families.of(config).names().stored();
        ModelSpec.FeedForward inner = model.backbone().spec().feedForward();
        // PEFT converts the factors of separate experts itself, but only of those with a gate
        boolean stacked = names.experts() != ExpertLayout.SEPARATE || !inner.gated();
        return new PeftLayout(AdapterBuilder.prefix(spec), names, config,
                inner.experts().map(ModelSpec.Experts::count).orElse(0), stacked);
    }

    /** Whether an entry of {@code target_parameters} names a projection of experts. */
    static boolean isExperts(String parameter) { return parameter.matches("(.*\\.)?(gate_up|up|down)_proj"); }

    /** Whether a module is one of several that are one parameter in transformers. */
    boolean isStacked(String module) { return stacksExperts && experts > 0 && EXPERT.matcher(module).matches(); }

    /** Whether only the tensors of a saved adapter tell if a module has factors, and not its targets. */
    boolean isKnownByTensors(String module) { return isStacked(module) || StoredNames.isOtherPart(module); }

    /** The name of a module in transformers. */
    String path(String module) {
        return inWrapper(isStacked(module) ? EXPERT.matcher(module).replaceFirst("$1.$2") : module);
    }

    private String inWrapper(String name) { return names.inWrapper(name, model); }

    private String tensor(String name) {
        return name.startsWith(prefix) ? prefix + inWrapper(name.substring(prefix.length())) : name;
    }

    /** The content of an adapter's two files. */
    record Saved(ObjectNode config, List<SafetensorsEntry> tensors) {}

    /** Converts the configuration and the tensors in memory to those of PEFT's files. */
    Saved arrange(ObjectNode config, List<SafetensorsEntry> entries) {
        Map<String, Map<String, List<SafetensorsEntry>>> stacks = stacks(config, entries);
        Set<SafetensorsEntry> stacked = stacks.values().stream().flatMap(each -> each.values().stream())
                .flatMap(List::stream).collect(Collectors.toSet());
        List<SafetensorsEntry> all = new ArrayList<>();
        Set<String> modules = new LinkedHashSet<>();
        for (SafetensorsEntry entry : entries) {
            if (stacked.contains(entry)) { continue; }
            all.add(new SafetensorsEntry(tensor(entry.name()), entry.dtype(), entry.shape(), entry.source()));
            Matcher factor = FACTOR.matcher(tensor(entry.name()));
            if (factor.matches()) { modules.add(factor.group(1).substring(prefix.length())); }
        }
        stacks.forEach((parameter, factors) -> factors.forEach((factor, each) -> all.add(
                stack(wrapper(parameter, stacks::containsKey) + ".lora_" + factor + ".weight", parameter, each))));
        ObjectNode json = config.deepCopy();
        // PEFT treats experts as parameters in every layout of files, and refuses dropout for parameters
        if (!expertFactors(entries).isEmpty()) { json.put("lora_dropout", 0.0); }
        return new Saved(
                withAllExperts(model.isWrapped() || !stacks.isEmpty() ? config(json, modules, stacks.keySet()) : json),
                all);
    }

    /** The factors of experts, grouped by their name without the expert's number. */
    private static Collection<List<SafetensorsEntry>> expertFactors(List<SafetensorsEntry> entries) {
        return entries.stream()
                .filter(entry -> NUMBERED.matcher(entry.name()).find() && FACTOR.matcher(entry.name()).matches())
                .collect(Collectors.groupingBy(entry -> NUMBERED.matcher(entry.name()).replaceFirst("."))).values();
    }

    /** The property of an adapter that PEFT cannot express. */
    Optional<String> unsupported(ObjectNode config, List<SafetensorsEntry> entries) {
        if (model.folder().flatMap(GgufFolder::weights).isPresent()) { return Optional.of("a GGUF file as its base"); }
        Collection<List<SafetensorsEntry>> factors = expertFactors(entries);
        if (factors.isEmpty()) { return Optional.empty(); }
        if (config.path("use_dora").asBoolean(false)) { return Optional.of("DoRA on experts"); }
        boolean even = factors.stream().allMatch(
                each -> each.size() == experts && each.stream().map(SafetensorsEntry::bytes).distinct().count() == 1);
        return even ? Optional.empty() : Optional.of("different ranks among the experts of a layer");
    }

    /**
     * Adds the targets among separate experts once more, without an expert's number. transformers 5 stacks all experts
     * in memory, and PEFT finds them only by these names.
     */
    private static ObjectNode withAllExperts(ObjectNode json) {
        if (json.get("target_modules") instanceof ArrayNode targets) {
            Set<String> names = new LinkedHashSet<>(targets.valueStream().map(JsonNode::asString).toList());
            for (String name : List.copyOf(names)) {
                names.add(name.replaceFirst("\\.(mlp|block_sparse_moe)\\.experts\\.\\d+\\.", ".mlp.experts."));
            }
            names.forEach(targets.removeAll()::add);
        }
        return json;
    }

    /**
     * The factors of all experts, by parameter and by A or B. Empty for adapters that PEFT cannot express: with DoRA,
     * with only some of the experts, or with different ranks.
     */
    private Map<String, Map<String, List<SafetensorsEntry>>> stacks(ObjectNode config, List<SafetensorsEntry> entries) {
        Map<String, Map<String, List<SafetensorsEntry>>> stacks = new LinkedHashMap<>();
        for (SafetensorsEntry entry : entries) {
            Matcher factor = FACTOR.matcher(entry.name());
            if (factor.matches() && isStacked(factor.group(1))) {
                stacks.computeIfAbsent(path(factor.group(1).substring(prefix.length())), any -> new TreeMap<>())
                        .computeIfAbsent(factor.group(2), any -> new ArrayList<>()).add(entry);
            }
        }
        boolean even = stacks.values().stream().flatMap(each -> each.values().stream()).allMatch(
                each -> each.size() == experts && each.stream().map(SafetensorsEntry::bytes).distinct().count() == 1);
        return even && !config.path("use_dora").asBoolean(false) ? stacks : Map.of();
    }

    /** The module that holds the factors of a parameter. */
    private String wrapper(String parameter, Predicate<String> hasFactors) {
        String module = parameter.substring(0, parameter.lastIndexOf('.'));
        boolean inner = !parameter.endsWith(ExpertLayout.DOWN) && hasFactors.test(module + "." + ExpertLayout.DOWN);
        return prefix + module + (inner ? INNER : "");
    }

    private boolean alternates(String parameter) {
        return names.experts() == ExpertLayout.TRANSPOSED && parameter.endsWith(ExpertLayout.GATE_UP);
    }

    /** A is [E·r, I], with the rows of one expert after another. B is [O, r·E], with alternating experts. */
    private SafetensorsEntry stack(String name, String parameter, List<SafetensorsEntry> each) {
        boolean first = name.endsWith("A.weight");
        DType dtype = each.getFirst().dtype();
        long[] shape = each.getFirst().shape();
        shape[first ? 0 : 1] *= experts;
        return HubFolder.entry(name, dtype, shape, () -> {
            List<Tensor> factors = each.stream().map(HubFolder::values).toList();
            Tensor whole = Tensors.stack(factors, first ? 0 : 2).reshape(shape);
            return !first && alternates(parameter) ? ExpertLayout.alternating(whole) : whole;
        });
    }

    /** Lists the targets one by one, because short names would also select modules of a vision tower. */
    private ObjectNode config(ObjectNode json, Set<String> modules, Set<String> parameters) {
        if (json.has("target_modules")) {
            modules.forEach(json.putNull("exclude_modules").putNull("layers_to_transform")
                    .putArray("target_modules")::add);
        }
        if (!parameters.isEmpty()) { parameters.forEach(json.putArray(PARAMETERS)::add); }
        if (json.get("modules_to_save") instanceof ArrayNode saved) {
            ArrayNode paths = json.putArray("modules_to_save");
            saved.forEach(module -> paths.add(inWrapper(module.asString())));
        }
        if (json.get("trainable_token_indices") instanceof ObjectNode rows) {
            ObjectNode paths = json.putObject("trainable_token_indices");
            rows.forEachEntry((module, ids) -> paths.set(inWrapper(module), ids));
        }
        return json;
    }

    /** Opens the tensors of a saved adapter or of a checkpoint, with the names that they have in memory. */
    StoredTensors open(Path folder, List<String> modules) {
        AdapterFolder.requireWeights(folder);
        StoredTensors file = new StoredTensors.Safetensors(SafetensorsFile.open(folder.resolve(AdapterFolder.WEIGHTS)));
        DerivedTensors all = new DerivedTensors(file);
        List<String> roots = List.of(prefix + inWrapper(names.root()), prefix + "language_model." + names.root());
        for (String name : model.isWrapped() ? file.names() : List.<String>of()) {
            if (STACKED.matcher(name).find()) { continue; }
            TensorInfo info = file.info(name);
            roots.stream().filter(name::startsWith).findFirst()
                    .ifPresent(root -> all.put(prefix + names.root() + name.substring(root.length()),
                            new Derived(info.dtype(), info.shape(), List.of(name), () -> file.read(name))));
            String current = inTower(name);
            String module = FACTOR.matcher(current).replaceFirst("$1").replace(prefix, "");
            // a tower lacks the layers after its last output
            boolean unread = StoredNames.isOtherPart(module)
                    && modules.contains(module.replaceFirst("\\.\\d+\\.", ".0."));
            if (!modules.contains(module) && (unread || isIdle(file, name))) {
                all.hide(name);
            } else if (!current.equals(name)) {
                all.put(current, new Derived(info.dtype(), info.shape(), List.of(name), () -> file.read(name)));
            }
        }
        if (file.names().stream().noneMatch(STACKED.asPredicate())) { return all; }
        List<String> listed = HubConfig.readFile(folder.resolve(AdapterFolder.CONFIG)).texts(PARAMETERS);
        Predicate<String> hasFactors = parameter -> listed.stream().anyMatch(("." + parameter)::endsWith);
        for (String module : modules) {
            if (isStacked(module) && hasFactors.test(path(module))) {
                unstack(all, file, module, wrapper(path(module), hasFactors));
            }
        }
        return all;
    }

    /** The current name of a tower's tensor that an older version of transformers has saved. */
    private String inTower(String name) {
        if (!name.startsWith(prefix) || !StoredNames.isOtherPart(name.substring(prefix.length()))) { return name; }
        return prefix + name.substring(prefix.length()).replaceFirst("^(model\\.)?", "model.")
                .replace("vision_tower.vision_model.", "vision_tower.");
    }

    /** The parts of the model's {@link Vision} that a saved adapter changes. */
    Set<Vision.Part> visionParts(Path folder) {
        if (!model.isWrapped()) { return Set.of(); }
        try (StoredTensors stored = open(folder, List.of())) {
            return stored.names().stream().filter(name -> name.startsWith(prefix))
                    .map(name -> name.substring(prefix.length())).filter(StoredNames::isOtherPart)
                    .map(name -> PROJECTOR.matcher(name).find() ? Vision.Part.PROJECTOR : Vision.Part.TOWER)
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }

    /** Whether a factor belongs to a part that text does not reach, and has never been trained. */
    private boolean isIdle(StoredTensors file, String name) {
        String second = name.replace(".lora_A.", ".lora_B.");
        if (!name.startsWith(prefix) || !names.isKept(name.substring(prefix.length()))
                || !second.contains(".lora_B.") || !file.contains(second)) {
            return false;
        }
        try (Scope scope = Scope.open()) {
            return file.read(second).abs().sum().item() == 0;
        }
    }

    private void unstack(DerivedTensors all, StoredTensors file, String module, String wrapper) {
        String[] words = module.split("\\.", -1);
        int expert = Integer.parseInt(words[words.length - 2]);
        for (int axis = 0; axis < 2; axis++) {
            String ending = axis == 0 ? ".lora_A.weight" : ".lora_B.weight";
            String name = wrapper + ending;
            long[] shape = file.contains(name) ? file.info(name).shape() : new long[0];
            if (shape.length != 2 || shape[axis] % experts != 0) { continue; } // reported as a mismatch later
            shape[axis] /= experts;
            all.put(prefix + module + ending, new Derived(file.info(name).dtype(), shape, List.of(name), axis == 0
                    ? () -> file.read(name).narrow(0, expert * shape[0], shape[0])
                    : () -> second(file.read(name).view(shape[0], shape[1], experts).select(2, expert), module)));
        }
    }

    private Tensor second(Tensor factor, String module) {
        return alternates(module) ? ExpertLayout.gateFirst(factor) : factor;
    }
}
