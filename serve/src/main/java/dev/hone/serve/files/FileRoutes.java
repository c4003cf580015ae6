package dev.hone.serve.files;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * OpenAI's routes for files and uploads.
 *
 * @param plainResults whether to send result files as plain text instead of Base64, OpenAI's format
 */
public record FileRoutes(FileStore files, Uploads uploads, boolean plainResults) {
    private static final String FORM = "multipart/form-data";
    private static final long LARGEST = 512_000_000;
    /** Maximum size of a form without its file. */
    private static final long AROUND = 1 << 20;
    private static final long LARGEST_PART = 64 << 20;
    private static final int MOST = 10_000;

    public List<Route> routes() {
        return List.of(
                Route.post("/v1/files", "Stores a file.", this::create).taking(FORM, LARGEST + AROUND),
                Route.get("/v1/files", "Lists the files.", this::list),
                Route.get("/v1/files/{id}", "Describes a file.",
                        request -> Response.json(files.require(request.part("id")).json())),
                Route.get("/v1/files/{id}/content", "Returns the content of a file.", this::content),
                Route.delete("/v1/files/{id}", "Deletes a file.", this::delete),
                Route.post("/v1/uploads", "Begins an upload in parts.",
                        request -> Response.json(uploads.create(request.json()))),
                Route.post("/v1/uploads/{id}/parts", "Adds a part to an upload.",
                        this::part).taking(FORM, LARGEST_PART + AROUND),
                Route.post("/v1/uploads/{id}/complete", "Joins the parts to a file.",
                        request -> Response.json(uploads.complete(request.part("id"), request.json()))),
                Route.post("/v1/uploads/{id}/cancel", "Cancels an upload.",
                        request -> Response.json(uploads.cancel(request.part("id")))));
    }

    private Response create(Request request) throws IOException {
        Multipart form = form(request);
        Map<String, String> fields = new HashMap<>();
        String name = "";
        Optional<FileStore.Incoming> content = Optional.empty();
        try {
            for (Optional<Multipart.Part> part = form.next(); part.isPresent(); part = form.next()) {
                if (!part.get().name().equals("file")) {
                    fields.put(part.get().name(), part.get().text());
                } else if (content.isPresent()) {
                    throw ApiException.badField("file", "the form has two files, expected one");
                } else {
                    name = part.get().filename().orElse("");
                    content = Optional.of(files.receive(part.get().body(), LARGEST));
                }
            }
            if (content.isEmpty()) { throw ApiException.badField("file", "the form has no part called file"); }
            String purpose = FileRequest.purpose(fields.getOrDefault("purpose", ""));
            OptionalLong lifetime = fields.containsKey("expires_after[seconds]")
                    ? FileRequest.lifetime(fields.getOrDefault("expires_after[seconds]", ""))
                    : OptionalLong.empty();
            return Response.json(content.get().keep(name.isEmpty() ? "upload.jsonl" : name, purpose, lifetime).json());
        } finally {
            content.ifPresent(FileStore.Incoming::close);
        }
    }

    private static Multipart form(Request request) {
        return new Multipart(request.body(), request.header("Content-Type").orElse(""));
    }

    private Response list(Request request) {
        ObjectNode list = files.list(request.query("purpose"), Page.Request.of(request::query, MOST, MOST))
                .json(StoredFile::json);
        if (list.path("data").isEmpty()) { list.put("first_id", "").put("last_id", ""); } // OpenAI sends no null here
        return Response.json(list);
    }

    private Response content(Request request) throws IOException {
        StoredFile file = files.require(request.part("id"));
        boolean plain = plainResults || request.query("format").equals(Optional.of("csv"));
        return file.purpose().equals(StoredFile.RESULTS) && !plain
                ? Response.bytes(200, "application/octet-stream",
                        Base64.getEncoder().encode(Files.readAllBytes(files.content(file))))
                : Response.file("application/octet-stream", files.content(file));
    }

    private Response delete(Request request) {
        StoredFile file = files.require(request.part("id"));
        files.delete(file);
        return Response.json(JsonNodeFactory.instance.objectNode().put("id", file.id()).put("object", "file")
                .put("deleted", true));
    }

    private Response part(Request request) throws IOException {
        Multipart form = form(request);
        for (Optional<Multipart.Part> part = form.next(); part.isPresent(); part = form.next()) {
            if (part.get().name().equals("data")) {
                ObjectNode stored = uploads.part(request.part("id"), part.get().body());
                form.next();
                return Response.json(stored);
            }
        }
        throw ApiException.badField("data", "the form has no part called data");
    }
}
