package dev.hone.serve.jobs;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.serve.Json;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.files.Page;
import dev.hone.train.checkpoint.CheckpointFolder;
import dev.hone.train.report.RunHistory;
import tools.jackson.databind.node.ObjectNode;

/** OpenAI's routes for fine-tuning jobs. */
public record JobRoutes(FineTuning jobs) {
    private static final String JOBS = "/v1/fine_tuning/jobs";
    private static final String PERMISSIONS = "/v1/fine_tuning/checkpoints/{model}/permissions";
    private static final int MOST = 1000;
    private static final int JOBS_PER_PAGE = 20;
    private static final int CHECKPOINTS_PER_PAGE = 10;

    public List<Route> routes() {
        List<Route> jobRoutes = List.of(
                Route.post(JOBS, "Creates a job.", request -> Response.json(jobs.create(request.json(),
                        !request.header("X-Stainless-Retry-Count").orElse("0").equals("0")).json())),
                Route.get(JOBS, "Lists the jobs.", this::list),
                Route.get(JOBS + "/{id}", "Describes a job.",
                        request -> Response.json(jobs.require(request.part("id")).json())),
                Route.post(JOBS + "/{id}/cancel", "Cancels a job.",
                        request -> Response.json(jobs.cancel(request.part("id")).json())),
                Route.post(JOBS + "/{id}/pause", "Stops a job with a checkpoint.",
                        request -> Response.json(jobs.pause(request.part("id")).json())),
                Route.post(JOBS + "/{id}/resume", "Continues a paused job, or one that failed with a server error.",
                        request -> Response.json(jobs.resume(request.part("id")).json())),
                Route.get(JOBS + "/{id}/events", "Lists the messages and metrics of a job.", this::events),
                Route.get(JOBS + "/{id}/checkpoints", "Lists the checkpoints of a job.", this::checkpoints),
                Route.get(PERMISSIONS, "Returns an empty list, because the server has no projects.",
                        _ -> Response.json(new Page<ObjectNode>(List.of(), false).json(each -> each))),
                Route.post(PERMISSIONS, "Always fails, because the server has no projects.", _ -> {
                    throw noProjects();
                }),
                Route.delete(PERMISSIONS + "/{permission}", "Always fails, because the server has no projects.",
                        _ -> {
                            throw noProjects();
                        }));
        return Stream.concat(jobRoutes.stream(), new GraderRoutes(jobs).routes().stream()).toList();
    }

    private static ApiException noProjects() {
        return ApiException.badRequest("this server has no projects: its key gives access to all of its models");
    }

    private Response list(Request request) {
        Map<String, String> wanted = new HashMap<>();
        boolean none = request.query("metadata").equals(Optional.of("null"));
        request.queries().forEach((name, value) -> {
            if (name.startsWith("metadata[") && name.endsWith("]")) {
                wanted.put(name.substring("metadata[".length(), name.length() - 1), value);
            }
        });
        return Response.json(jobs.list(job -> (!none || job.request().metadata().isEmpty())
                && job.request().metadata().entrySet().containsAll(wanted.entrySet()),
                Page.Request.of(request::query, JOBS_PER_PAGE, MOST)).json(Job::json));
    }

    private Response events(Request request) {
        Job job = jobs.require(request.part("id"));
        return Response.json(Page.of(job.events().all(), event -> event.path("id").stringValue(),
                Page.Request.of(request::query, JOBS_PER_PAGE, MOST)).json(event -> event));
    }

    private Response checkpoints(Request request) {
        Job job = jobs.require(request.part("id"));
        CheckpointFolder folder = new CheckpointFolder(job.run(), _ -> {});
        Path metrics = job.run().resolve("metrics.jsonl");
        Optional<RunHistory> history = Optional.of(metrics).filter(Files::exists).map(RunHistory::read);
        List<ObjectNode> all = folder.steps().stream().map(step -> {
            ObjectNode checkpoint = Json.MAPPER.createObjectNode().put("object", "fine_tuning.job.checkpoint")
                    .put("id", "ftckpt_%s%09d".formatted(job.id().replace("ftjob-", ""), step))
                    .put("created_at", folder.path(step).toFile().lastModified() / 1000)
                    .put("fine_tuned_model_checkpoint", job.checkpoint(step)).put("fine_tuning_job_id", job.id())
                    .put("step_number", step);
            ObjectNode measured = checkpoint.putObject("metrics").put("step", step);
            history.ifPresent(rows -> JobMetrics.at(rows, step).forEach(measured::put));
            return checkpoint;
        }).toList();
        return Response.json(Page.of(all, checkpoint -> checkpoint.path("id").stringValue(),
                Page.Request.of(request::query, CHECKPOINTS_PER_PAGE, MOST)).json(checkpoint -> checkpoint));
    }
}
