import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Backbone;
import dev.hone.model.family.Families;
import dev.hone.model.layer.ParameterSource;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.Parameter;
import tools.jackson.databind.json.JsonMapper;

/** Prints a JSON line for each configuration in a folder: the shapes of its parameters, or why it is refused. */
void main(String[] arguments) throws IOException {
    JsonMapper json = new JsonMapper();
    try (Stream<Path> files = Files.list(Path.of(arguments[0]));
            Scope scope = Scope.open();
            Parameter placeholder = new Parameter("placeholder", Tensors.zeros(DType.FLOAT32, 1))) {
        for (Path file : files.filter(each -> each.toString().endsWith(".json")).sorted().toList()) {
            Map<String, Object> line = new HashMap<>(Map.of("file", file.toString()));
            try {
                line.put("shapes", shapes(HubConfig.readFile(file), placeholder));
            } catch (ModelException refused) {
                line.put("refused", refused.getMessage());
            }
            IO.println(json.writeValueAsString(line));
        }
    }
}

Map<String, long[]> shapes(HubConfig config, Parameter placeholder) {
    Map<String, long[]> shapes = new LinkedHashMap<>();
    ParameterSource recorder = (parts, start) -> {
        parts.forEach(part -> shapes.put(part.name(), part.shape()));
        return placeholder;
    };
    Backbone model = Backbone.make(config, recorder, DType.FLOAT32, Device.CPU);
    Families.of(config).names().head().ifPresent(head -> {
        if (!model.spec().embedding().tiedHead()) { shapes.put(head, new long[]{model.vocabulary(), model.width()}); }
        if (model.spec().embedding().headBias()) { shapes.put(head.replace("weight", "bias"), new long[]{model.vocabulary()}); }
    });
    return shapes;
}
