package dev.hone.tensor;

import module java.base;

/** Owns the compact form of a matrix. It frees this form only while no other thread reads it. */
final class CompactStorage {
    private final Tensor.Compact values;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    private boolean closed;

    CompactStorage(Tensor.Compact values) { this.values = values; }

    /** Empty if the compact form is closed. */
    <T> Optional<T> read(Function<Tensor.Compact, T> reader) {
        lock.readLock().lock();
        try {
            return closed ? Optional.empty() : Optional.of(reader.apply(values));
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Frees the compact form after a last reader. Later calls have no effect. */
    void close(Consumer<Tensor.Compact> lastReader) {
        lock.writeLock().lock();
        try {
            if (closed) { return; }
            lastReader.accept(values);
            closed = true;
            values.close();
        } finally {
            lock.writeLock().unlock();
        }
    }
}
