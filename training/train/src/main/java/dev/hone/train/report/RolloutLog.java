package dev.hone.train.report;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.train.checkpoint.CheckpointJson;

/** Writes every completion of a run to {@code rollouts.jsonl}. A resumed run appends, so repeated steps occur twice. */
record RolloutLog(AppendFile file) implements RunListener {
    static RolloutLog open(Path path, boolean resumes) {
        if (!resumes) {
            AtomicFiles.replace(path, new byte[0]);
        } else if (Files.exists(path)) { cutTornLine(path); }
        return new RolloutLog(AppendFile.open(path));
    }

    /** Removes an incomplete last line of a killed run, which would corrupt the next one. */
    private static void cutTornLine(Path path) {
        try (RandomAccessFile open = new RandomAccessFile(path.toFile(), "rw")) {
            long end = open.length();
            for (; end > 0; end--) {
                open.seek(end - 1);
                if (open.read() == '\n') { break; }
            }
            open.setLength(end);
        } catch (IOException failure) {
            throw AtomicFiles.unwritable(path, failure);
        }
    }

    @Override public void answers(long step, List<Map<String, Object>> rows) {
        StringBuilder lines = new StringBuilder();
        rows.forEach(row -> lines.append(CheckpointJson.MAPPER.writeValueAsString(row)).append('\n'));
        file.append(lines.toString().getBytes(StandardCharsets.UTF_8));
    }

    @Override public void close() { file.close(); }
}
