package dev.hone.model.adapter;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.adapter.LoraSpec.AllLinear;
import dev.hone.model.adapter.LoraSpec.Choice;
import dev.hone.model.adapter.LoraSpec.Names;
import dev.hone.model.adapter.LoraSpec.Pattern;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.layer.ModuleTree;
import dev.hone.model.layer.ModuleWeight;

/**
 * Selects the modules that an adapter changes, with PEFT's rules.
 *
 * @param targets modules for LoRA; empty for other adapter types
 * @param named modules to train in full, from the adapter's specification
 * @param saved all modules to train in full, including score heads
 * @param linears all projections except the head, the routers of a mixture of experts and Mamba's output
 * @param scores whether the model has a score head; PEFT then lists both of its possible names
 */
record TargetMatcher(Optional<LoraSpec.Targets> targets, List<String> named, List<String> saved, Set<String> linears,
        boolean scores, PeftLayout layout) {
    private static final java.util.regex.Pattern LAYER = java.util.regex.Pattern
            .compile(".*?\\.[^.]*\\.(?<index>\\d+)\\..*");
    /** The names of score heads; PEFT always saves them in full. */
    private static final List<String> SCORE_HEADS = List.of("classifier", "score");

    static TargetMatcher of(AdapterSpec spec, Model model) {
        List<String> saved = new ArrayList<>(spec.modulesToSave());
        if (model instanceof RewardModel reward) {
            saved.addAll(SCORE_HEADS);
            reward.fresh().stream().map(ModuleWeight::module).filter(module -> !isSaved(module, saved))
                    .forEach(saved::add);
        }
        ModuleTree modules = model.modules();
        Set<String> linears = modules.linears().stream().flatMap(linear -> linear.held().modules().stream())
                .collect(Collectors.toCollection(HashSet::new));
        Stream.concat(modules.output().stream(), modules.routers().stream())
                .forEach(other -> linears.removeAll(other.held().modules()));
        // PEFT refuses factors on Mamba's output projection, because the fused kernels of transformers would skip them
        linears.removeIf(module -> module.endsWith(".mixer.out_proj") || module.endsWith(".mamba.out_proj"));
        return new TargetMatcher(spec instanceof LoraSpec lora ? Optional.of(lora.targets()) : Optional.empty(),
                spec.modulesToSave(), saved.stream().distinct().toList(), linears, model instanceof RewardModel,
                PeftLayout.of(model, spec));
    }

    /** Whether a module is trained in full. */
    boolean saves(String module) { return isSaved(module, saved) || isSaved(layout.path(module), saved); }

    private static boolean isSaved(String module, List<String> names) {
        for (int end = module.length(); end > 0; end = module.lastIndexOf('.', end - 1)) {
            String part = module.substring(0, end);
            if (names.stream().anyMatch(part::endsWith)) { return true; }
        }
        return false;
    }

    /** Whether a projection or embedding gets low-rank factors. */
    boolean targets(String module) {
        return targets.filter(each -> isIn(each.layers(), module) && chosen(each.chosen(), module)
                && !chosen(each.excluded(), module) && !saves(module)).isPresent();
    }

    private static boolean isIn(List<Integer> layers, String module) {
        return layers.isEmpty() || layer(module).filter(layers::contains).isPresent();
    }

    private boolean chosen(Choice choice, String module) {
        return switch (choice) {
            case Names(List<String> names) -> names.stream().anyMatch(name -> named(name, module));
            case Pattern pattern -> pattern.fits(module) || pattern.fits(layout.path(module));
            case AllLinear() -> linears.contains(module);
        };
    }

    private boolean named(String name, String module) {
        return isEnd(name, module) || isEnd(name, layout.path(module));
    }

    private static boolean isEnd(String name, String module) {
        return module.endsWith(name) && (module.length() == name.length()
                || module.charAt(module.length() - name.length() - 1) == '.');
    }

    private static Optional<Integer> layer(String module) {
        Matcher matcher = LAYER.matcher(module);
        return matcher.matches() ? Optional.of(Integer.valueOf(matcher.group("index"))) : Optional.empty();
    }

    /** @throws ModelException if the model has no module of a given name, or if no module is selected */
    void requireKnown(List<String> modules) {
        targets.ifPresent(each -> requireTargets(each, modules));
        named.stream().filter(name -> !scores || !SCORE_HEADS.contains(name)).forEach(name -> require("modules_to_save",
                name, modules.stream().anyMatch(module -> isSaved(module, List.of(name))), modules));
    }

    private void requireTargets(LoraSpec.Targets wanted, List<String> modules) {
        if (wanted.chosen() instanceof Names(List<String> names)) {
            names.forEach(name -> require("target_modules", name,
                    modules.stream().anyMatch(module -> named(name, module)), modules));
        }
        if (modules.stream().noneMatch(this::targets)) {
            throw new ModelException("target_modules " + wanted.chosen() + " matches no module of this model: expected"
                    + " some of " + known(modules));
        }
    }

    private static void require(String key, String name, boolean there, List<String> modules) {
        if (!there) {
            throw new ModelException(
                    key + " names " + name + ", which this model lacks: expected a suffix of a module name, for example"
                            + " of " + known(modules));
        }
    }

    private static String known(List<String> modules) {
        return modules.stream().map(module -> module.substring(module.lastIndexOf('.') + 1)).distinct().sorted()
                .collect(Collectors.joining(", "));
    }
}
