package dev.hone.serve.annotate;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.serve.Json;
import dev.hone.serve.PathKeys;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.pages.Pages;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import dev.hone.train.settings.ColumnSettings;
import tools.jackson.databind.JsonNode;

/** An annotation server for tests. As a program, it prints its address and runs until it is killed. */
public record AnnotationServer(Annotation annotation, WebServer web) implements AutoCloseable {
    public static AnnotationServer start(Path data, Path out, int port, Map<String, ?> more,
            Optional<AnswerWriter> writer) {
        return start(data, out, port, more, writer, Optional.empty());
    }

    private static AnnotationServer start(Path data, Path out, int port, Map<String, ?> more,
            Optional<AnswerWriter> writer, Optional<String> key) {
        Map<String, Object> settings = new HashMap<>(Map.of("data", List.of(data.toString()), "out", out.toString()));
        settings.putAll(more);
        Annotation annotation = new Annotation(ConfigReader.record(AnnotationSettings.class, settings),
                ColumnSettings.defaults(), writer, System.err::println);
        ServerSettings server = new ServerSettings("127.0.0.1", port, "", List.of(), "", 16, 1000, 0);
        return new AnnotationServer(annotation,
                WebServer.start(server, key, Pages.annotation(annotation), System.err::println, PathKeys.NONE));
    }

    /** Arguments: data, folder for the annotations, and if wanted port and key. */
    public static void main(String[] args) {
        System.out.println(start(Path.of(args[0]), Path.of(args[1]), args.length > 2 ? Integer.parseInt(args[2]) : 0,
                Map.of(), Optional.empty(), args.length > 3 ? Optional.of(args[3]) : Optional.empty()).web().url());
    }

    /** Starts the program. */
    public static Process process(String... arguments) throws IOException {
        List<String> command = ClassArchive.addTo(ChildJvm.command(AnnotationServer.class));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }

    static JsonNode post(URI server, String path, Object body) throws IOException {
        return Json.MAPPER.readTree(new RawClient(server).send("POST", path, Json.text(body),
                "Content-Type: application/json").body());
    }

    JsonNode post(String path, Object body) throws IOException { return post(URI.create(web.url()), path, body); }

    @Override public void close() {
        web.close();
        annotation.close();
    }
}
