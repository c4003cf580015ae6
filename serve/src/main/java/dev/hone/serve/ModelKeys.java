package dev.hone.serve;

import module java.base;
import dev.hone.config.Checks;

/**
 * The keys of a server for models. The key of chat clients opens no route that trains, stores files or changes models.
 *
 * @param training opens every route. It is random if the environment has only the key of chat clients.
 */
public record ModelKeys(Optional<String> client, Optional<String> training) {
    /** @param trains whether the server has the routes of fine-tuning jobs or of new weights */
    public static ModelKeys read(ServerSettings settings, boolean trains, Map<String, String> environment) {
        Optional<String> client = settings.key(ServerKey.CLIENT, environment);
        return new ModelKeys(client, trains
                ? ServerKey.TRAINING.read(environment).or(() -> client.map(_ -> ServerKey.random()))
                : Optional.empty());
    }

    /** @throws dev.hone.config.ConfigException if a server that is asked to train has only the key of chat clients */
    public static void requireForTraining(ServerSettings settings, Map<String, String> environment) {
        new Checks().require(
                settings.key(ServerKey.CLIENT, environment).isEmpty()
                        || ServerKey.TRAINING.read(environment).isPresent(),
                ServerKey.TRAINING.variable(), "nothing", "a key for fine-tuning jobs",
                "The key of " + settings.keyVariable(ServerKey.CLIENT) + " only opens the models. Set the environment"
                        + " variable " + ServerKey.TRAINING.variable() + " to another random key.")
                .done();
    }

    /** The key that opens every route; empty for a server without keys. */
    public Optional<String> own() { return training.or(() -> client); }

    /** @param closed the routes that need the training key */
    public PathKeys clients(List<Route> closed) {
        return new PathKeys() {
            @Override public boolean open(Request request, String key) {
                return home(key).isPresent() && closed.stream().noneMatch(request::isFor);
            }

            @Override public Optional<String> home(String key) {
                return client.filter(each -> ServerKey.same(each, key)).map(_ -> "");
            }

            @Override public String refusal() {
                return "this key only opens the models: send the key of " + ServerKey.TRAINING.variable();
            }
        };
    }
}
