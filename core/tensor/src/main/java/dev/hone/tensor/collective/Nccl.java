package dev.hone.tensor.collective;

import module java.base;
import dev.hone.tensor.CLibrary;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import org.bytedeco.javacpp.chrono.Milliseconds;
import org.bytedeco.pytorch.LongVector;
import org.bytedeco.pytorch.Store;
import org.bytedeco.pytorch.TensorVector;
import org.bytedeco.pytorch.Work;
import org.bytedeco.pytorch.nccl.ProcessGroupNCCL;

/**
 * Connects the GPUs of the ranks directly with NVIDIA's NCCL. It is used if every rank has the native library and a GPU
 * of its own, and if a trial gives the right numbers. {@code -Dhone.nccl=false} disables it.
 */
final class Nccl {
    private static final System.Logger LOG = System.getLogger("dev.hone");

    private Nccl() {}

    /**
     * One rank's status, which the ranks exchange to decide whether to use NCCL.
     *
     * @param gpu unique identifier of its GPU
     * @param problem why the rank cannot use NCCL; empty if it can
     */
    record Report(String gpu, String problem) {
        private byte[] bytes() { return (gpu + "\n" + problem).getBytes(StandardCharsets.UTF_8); }

        private static Report of(byte[] bytes) {
            String[] lines = new String(bytes, StandardCharsets.UTF_8).split("\n", 2);
            return new Report(lines[0], lines[1]);
        }
    }

    /** Returns why these ranks cannot use NCCL together, or empty if they can. All ranks get the same answer. */
    static Optional<String> problem(List<Report> ranks) {
        for (int rank = 0; rank < ranks.size(); rank++) {
            Report report = ranks.get(rank);
            if (!report.problem.isEmpty()) { return Optional.of("rank " + rank + ": " + report.problem); }
            int first = ranks.stream().map(Report::gpu).toList().indexOf(report.gpu);
            if (first < rank) {
                return Optional.of("rank " + first + " and rank " + rank + " share a GPU, and NCCL needs one for each."
                        + " Start at most one rank per GPU");
            }
        }
        return Optional.empty();
    }

    /**
     * Connects the ranks. All ranks must call this together.
     *
     * @param group connects the ranks already
     * @param device the GPU of this rank
     * @param patience longest wait for ranks that do other work
     * @return empty, with a warning, if a rank cannot use NCCL
     */
    static Optional<Transport> connect(ProcessGroup group, Rank rank, Device device, Duration patience) {
        List<Report> reports = reports(group, new Report(Gpu.identifier(device), localProblem()));
        Optional<String> problem = problem(reports);
        Optional<Transport> transport = Optional.empty();
        if (problem.isEmpty()) {
            String failure = "";
            try {
                transport = Optional.of(open(group, rank, patience));
                failure = trial(transport.get(), rank, device);
            } catch (RuntimeException | LinkageError e) {
                failure = reason(e);
            }
            problem = problem(reports(group, new Report(Gpu.identifier(device), failure)));
        }
        if (problem.isEmpty()) { return transport; }
        if (group.isFirst()) { LOG.log(System.Logger.Level.WARNING, warning(problem.get())); }
        transport.ifPresent(Transport::abort);
        return Optional.empty();
    }

    static String warning(String problem) {
        return "gradients go through main memory, which is slower than NCCL: " + problem;
    }

    private static List<Report> reports(ProcessGroup group, Report local) {
        return group.gather(local.bytes()).stream().map(Report::of).toList();
    }

    /** Returns why this process cannot use NCCL; empty if it can. */
    static String localProblem() {
        if (System.getProperty("hone.nccl", "true").equals("false")) { return "it is disabled by -Dhone.nccl=false"; }
        try {
            Class.forName(ProcessGroupNCCL.class.getName()); // loads the native library
            // The loader binds functions at their first call, so a missing one would end the process later.
            return SymbolLookup.libraryLookup("libnccl.so.2", Arena.global()).find("ncclAlltoAll").isPresent()
                    ? ""
                    : "libnccl.so.2 is too old, because it lacks ncclAlltoAll. Run pip install -U nvidia-nccl-cu13";
        } catch (ClassNotFoundException | LinkageError | IllegalArgumentException missing) {
            return "the native library for NCCL cannot be loaded (" + reason(missing) + "). It needs"
                    + " cuSOLVER and both jars of org.bytedeco:cuda; the dependency dev.hone:hone-natives-cuda has all";
        }
    }

    private static Transport open(ProcessGroup group, Rank rank, Duration patience) {
        // By default libtorch ends the process if another rank is lost; ProcessGroup reports it instead.
        CLibrary.setDefault("TORCH_NCCL_ASYNC_ERROR_HANDLING", "0");
        CLibrary.setDefault("TORCH_NCCL_ENABLE_MONITORING", "0");
        if (rank.isOnOneHost() && group.address().isLoopbackAddress()) {
            CLibrary.setDefault("NCCL_SOCKET_IFNAME", "lo");
        }
        Store store = group.store("nccl", rank);
        try (Milliseconds longest = new Milliseconds(patience.toMillis());
                ProcessGroupNCCL.Options options = new ProcessGroupNCCL.Options()) {
            options.timeout(longest);
            return new Transport(new ProcessGroupNCCL(store, rank.rank(), rank.size(), options), Device.Kind.CUDA);
        }
    }

    /** Tries a sum, an all-to-all and a transfer to the next rank. Returns an error message if a result is wrong. */
    private static String trial(Transport transport, Rank rank, Device device) {
        int size = rank.size();
        int previous = Math.floorMod(rank.rank() - 1, size);
        try (Scope scope = Scope.open();
                LongVector counts = new LongVector(LongStream.generate(() -> 1).limit(size).toArray())) {
            Tensor sum = Tensors.zeros(DType.FLOAT32, device, 1).add(1);
            Tensor sent = Tensors.zeros(DType.FLOAT32, device, size).add(rank.rank() + 1);
            Tensor fromAll = Tensors.zerosLike(sent);
            Tensor fromPrevious = Tensors.zerosLike(sent);
            try (TensorVector tensors = new TensorVector(sum.raw())) {
                await(transport.backend().allreduce(tensors));
            }
            await(transport.backend().alltoall_base(fromAll.raw(), sent.raw(), counts, counts));
            await(transport.exchange(Map.of((rank.rank() + 1) % size, sent), Map.of(previous, fromPrevious)));
            double transferred = fromPrevious.toDoubles()[0]; // waits for all three
            if (!Gpu.compares(device)) { return ""; }
            if (sum.item() != size) { return "a sum over " + size + " ranks gave " + sum.item(); }
            if (!Arrays.equals(fromAll.toDoubles(), IntStream.rangeClosed(1, size).asDoubleStream().toArray())) {
                return "an all-to-all between " + size + " ranks gave wrong numbers";
            }
            return transferred == previous + 1 ? "" : "a transfer from rank " + previous + " gave wrong numbers";
        }
    }

    private static void await(Work work) {
        try (work) {
            work._wait();
        }
    }

    private static String reason(Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) { cause = cause.getCause(); }
        String message = Objects.requireNonNullElse(cause.getMessage(), "").lines().findFirst().orElse("");
        return message.isEmpty() ? cause.getClass().getSimpleName() : message;
    }
}
