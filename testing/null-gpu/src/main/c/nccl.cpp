// NCCL between the processes of one machine, over Unix sockets. As on GPUs, an operation runs in the background, after
// the earlier ones of its stream and its communicator, and a send waits for its receive. Data moves only if the device
// computes.
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <atomic>
#include <cstdio>
#include <functional>
#include <map>
#include <memory>
#include <random>
#include <thread>
#include <vector>

#include "computing.h"

struct UniqueId {
    char name[128];
};

struct Communicator {
    int rank, size;
    std::vector<int> to, from; // sockets, by rank
    null_work *last = nullptr;
    std::atomic<int> error = 0;
};

namespace {

enum { SUCCESS = 0, SYSTEM_ERROR = 2, INVALID_ARGUMENT = 4, REMOTE_ERROR = 6 };
enum { SUM = 0 };
enum { INT32 = 2, INT64 = 4, FLOAT16 = 6, FLOAT32 = 7, FLOAT64 = 8, BFLOAT16 = 9 };
constexpr size_t TYPE_BYTES[] = {1, 1, 4, 4, 8, 8, 2, 4, 8, 2, 1, 1};

struct Message {
    char *data;
    size_t bytes;
};

// The calls of one group. Messages are listed by peer.
struct Operation {
    Communicator *communicator = nullptr;
    void *stream = nullptr;
    std::map<int, std::vector<Message>> sends, receives;
    std::vector<std::function<void()>> afterwards;
};

thread_local Operation group;
thread_local int group_depth;

bool transfer(int socket, bool sends, void *data, size_t bytes) {
    for (char *next = (char *)data, *end = next + bytes; next < end;) {
        ssize_t moved = sends ? send(socket, next, end - next, MSG_NOSIGNAL) : recv(socket, next, end - next, 0);
        if (moved > 0) {
            next += moved;
        } else if (moved == 0 || errno != EINTR) {
            return false;
        }
    }
    return true;
}

// The receiver first says how many bytes it expects.
void exchange(Communicator *communicator, int peer, bool sends, const std::vector<Message> &messages) {
    int socket = sends ? communicator->to[peer] : communicator->from[peer];
    for (const Message &message : messages) {
        size_t expected = message.bytes;
        bool connected = transfer(socket, !sends, &expected, sizeof expected);
        if (connected && expected != message.bytes) {
            fprintf(stderr, "null device: rank %d sends %zu bytes, but rank %d expects %zu\n", communicator->rank,
                    message.bytes, peer, expected);
            abort();
        }
        if (!connected || !transfer(socket, sends, message.data, null_computes() ? message.bytes : 0)) {
            communicator->error = REMOTE_ERROR;
        }
    }
}

void run(const Operation &operation, null_work *work) {
    null_await_turn(work);
    std::vector<std::thread> threads;
    for (bool sends : {true, false}) {
        for (auto &[peer, messages] : sends ? operation.sends : operation.receives) {
            threads.emplace_back(exchange, operation.communicator, peer, sends, messages);
        }
    }
    for (std::thread &thread : threads) {
        thread.join();
    }
    if (null_computes() && !operation.communicator->error) {
        for (auto &step : operation.afterwards) {
            step();
        }
    }
    null_finish(work);
}

// Starts the calls so far, unless a group is open.
int launch(Communicator *communicator, void *stream) {
    group.communicator = communicator;
    group.stream = stream;
    if (communicator && !group_depth) {
        communicator->last = null_enqueue(stream, communicator->last);
        std::thread(run, std::move(group), communicator->last).detach();
        group = {};
    }
    return SUCCESS;
}

// Sends a part to each rank and receives one from each. With a stride of 0, all ranks get the same part.
void with_all(Communicator *communicator, char *input, size_t stride, char *output, size_t bytes) {
    for (int peer = 0; peer < communicator->size; peer++) {
        group.sends[peer].push_back({input + peer * stride, bytes});
        group.receives[peer].push_back({output + peer * bytes, bytes});
    }
}

struct Bfloat16 {
    uint16_t bits;
    Bfloat16(float value) {
        uint32_t wide = __builtin_bit_cast(uint32_t, value);
        bits = value != value ? 0x7fc0 : (wide + 0x7fff + (wide >> 16 & 1)) >> 16;
    }
    operator float() const { return __builtin_bit_cast(float, (uint32_t)bits << 16); }
};

template <class Number> void add(const char *parts, int ranks, size_t count, char *sums) {
    for (size_t i = 0; i < count; i++) {
        Number sum = 0;
        for (int rank = 0; rank < ranks; rank++) {
            sum = sum + ((const Number *)parts)[rank * count + i];
        }
        ((Number *)sums)[i] = sum;
    }
}

const std::map<int, decltype(&add<float>)> ADDERS = {
    {INT32, add<int32_t>},    {INT64, add<int64_t>}, {FLOAT32, add<float>}, {FLOAT64, add<double>},
    {BFLOAT16, add<Bfloat16>},
#ifdef __FLT16_MAX__
    {FLOAT16, add<_Float16>},
#endif
};

// An abstract address, which leaves no file behind.
sockaddr_un address(const UniqueId &id, int rank) {
    sockaddr_un place = {AF_UNIX, {}};
    snprintf(place.sun_path + 1, sizeof place.sun_path - 1, "%.64s-%d", id.name, rank);
    return place;
}

} // namespace

extern "C" {

int ncclGetVersion(int *version) {
    *version = 22902; // 2.29.2
    return SUCCESS;
}

const char *ncclGetErrorString() { return "error of the null device"; }
const char *ncclGetLastError() { return ""; }

int ncclGetUniqueId(UniqueId *id) {
    snprintf(id->name, sizeof id->name, "hone-null-nccl-%d-%u", getpid(), std::random_device()());
    return SUCCESS;
}

int ncclCommInitRank(Communicator **created, int size, UniqueId id, int rank) {
    int server = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    sockaddr_un place = address(id, rank);
    if (bind(server, (sockaddr *)&place, sizeof place) || listen(server, size)) {
        return SYSTEM_ERROR;
    }
    auto communicator = *created = new Communicator{rank, size, std::vector<int>(size), std::vector<int>(size)};
    for (int peer = 0; peer < size; peer++) {
        place = address(id, peer);
        communicator->to[peer] = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
        while (connect(communicator->to[peer], (sockaddr *)&place, sizeof place)) {
            usleep(1000);
        }
        transfer(communicator->to[peer], true, &rank, sizeof rank);
    }
    for (int i = 0; i < size; i++) {
        int peer, client = accept4(server, nullptr, nullptr, SOCK_CLOEXEC);
        if (!transfer(client, false, &peer, sizeof peer)) {
            return SYSTEM_ERROR;
        }
        communicator->from.at(peer) = client;
    }
    close(server);
    return SUCCESS;
}

int ncclCommInitRankConfig(Communicator **created, int size, UniqueId id, int rank) {
    return ncclCommInitRank(created, size, id, rank);
}

int ncclCommAbort(Communicator *communicator) {
    for (int peer = 0; peer < communicator->size; peer++) {
        shutdown(communicator->to[peer], SHUT_RDWR);
        shutdown(communicator->from[peer], SHUT_RDWR);
    }
    return SUCCESS;
}

int ncclCommCount(Communicator *communicator, int *size) {
    *size = communicator->size;
    return SUCCESS;
}

int ncclCommGetAsyncError(Communicator *communicator, int *error) {
    *error = communicator->error;
    return SUCCESS;
}

int ncclGroupStart() {
    group_depth++;
    return SUCCESS;
}

int ncclGroupEnd() {
    group_depth--;
    return launch(group.communicator, group.stream);
}

int ncclSend(void *data, size_t count, int type, int peer, Communicator *communicator, void *stream) {
    group.sends[peer].push_back({null_shadow(data), count * TYPE_BYTES[type]});
    return launch(communicator, stream);
}

// Faults can be planted in "ncclRecv/floats", which carry gradients, and in "ncclRecv/bytes", which carry weights.
// They spare the few numbers with which Hone tries NCCL, and take all data for float32.
int ncclRecv(void *data, size_t count, int type, int peer, Communicator *communicator, void *stream) {
    size_t bytes = count * TYPE_BYTES[type];
    group.receives[peer].push_back({null_shadow(data), bytes});
    double factor = bytes > 64 ? null_fault(TYPE_BYTES[type] == 1 ? "ncclRecv/bytes" : "ncclRecv/floats") : 1;
    if (factor != 1) {
        group.afterwards.push_back([=] {
            for (size_t i = 0; i < bytes / sizeof(float); i++) {
                ((float *)null_shadow(data))[i] *= factor;
            }
        });
    }
    return launch(communicator, stream);
}

int ncclAllGather(void *input, void *output, size_t count, int type, Communicator *communicator, void *stream) {
    with_all(communicator, null_shadow(input), 0, null_shadow(output), count * TYPE_BYTES[type]);
    return launch(communicator, stream);
}

int ncclAlltoAll(void *input, void *output, size_t count, int type, Communicator *communicator, void *stream) {
    size_t bytes = count * TYPE_BYTES[type];
    with_all(communicator, null_shadow(input), bytes, null_shadow(output), bytes);
    return launch(communicator, stream);
}

int ncclAllReduce(void *input, void *output, size_t count, int type, int op, Communicator *communicator, void *stream) {
    if (op != SUM || !ADDERS.count(type)) {
        return INVALID_ARGUMENT;
    }
    size_t bytes = count * TYPE_BYTES[type];
    std::shared_ptr<char[]> parts(new char[null_computes() ? bytes * communicator->size : 0]);
    with_all(communicator, null_shadow(input), 0, parts.get(), bytes);
    group.afterwards.push_back([=] { ADDERS.at(type)(parts.get(), communicator->size, count, null_shadow(output)); });
    return launch(communicator, stream);
}

// Hone does not use these. They must not report success without moving data.
int ncclBcast() { return INVALID_ARGUMENT; }
int ncclBroadcast() { return INVALID_ARGUMENT; }
int ncclReduce() { return INVALID_ARGUMENT; }
int ncclReduceScatter() { return INVALID_ARGUMENT; }
}
