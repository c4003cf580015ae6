package dev.hone;

import module java.base;
import dev.hone.text.DataException;
import java.sql.Clob;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * A JDBC query whose rows are data. A builder's {@code data(query)} reads its columns like those of a file, and {@link
 * #map} turns its rows into your own objects. The query runs again for each run, so give it an {@code ORDER BY}: a
 * resumed run needs the same rows in the same order.
 *
 * <pre>{@code
 * Hone.sft(model).data(Query.of(connection, "select question, answer from tickets where year = ? order by id", 2025))
 * }</pre>
 */
public final class Query {
    /** Rows that the driver should fetch at once. */
    private static final int FETCHED = 1000;

    private final Connections connections;
    private final boolean ownsConnection;
    private final String sql;
    private final Object[] parameters;

    private interface Connections {
        Connection open() throws SQLException;
    }

    /**
     * Converts a row of a query to an object.
     *
     * @param <T> type of the objects
     */
    @FunctionalInterface
    public interface Mapper<T> {
        /** Reads the current row, without moving the cursor. */
        T map(ResultSet row) throws SQLException;
    }

    private Query(Connections connections, boolean ownsConnection, String sql, Object[] parameters) {
        this.connections = connections;
        this.ownsConnection = ownsConnection;
        this.sql = Values.present("sql", sql);
        this.parameters = parameters.clone();
    }

    /**
     * A query on your connection, which stays open.
     *
     * @param parameters values of the question marks in the statement
     */
    public static Query of(Connection connection, String sql, Object... parameters) {
        return new Query(() -> connection, false, sql, parameters);
    }

    /**
     * A query that takes a connection from a data source and closes it after the last row.
     *
     * @param parameters values of the question marks in the statement
     */
    public static Query of(DataSource source, String sql, Object... parameters) {
        return new Query(source::getConnection, true, sql, parameters);
    }

    /**
     * Returns the rows as your objects. The query runs when the stream is consumed, and its resources are closed
     * afterwards. The stream throws a {@link DataException} if the database or the mapper throws an SQLException.
     */
    public <T> Stream<T> map(Mapper<? extends T> mapper) {
        return Stream.of(this).flatMap(query -> {
            Cursor<T> cursor = new Cursor<>(mapper);
            return StreamSupport.stream(cursor, false).onClose(cursor::close);
        });
    }

    /** The rows as JSON values by column. */
    Stream<Map<String, @Nullable Object>> rows() { return map(Query::columns); }

    private static Map<String, @Nullable Object> columns(ResultSet row) throws SQLException {
        ResultSetMetaData names = row.getMetaData();
        Map<String, @Nullable Object> columns = new LinkedHashMap<>();
        for (int i = 1; i <= names.getColumnCount(); i++) {
            String label = names.getColumnLabel(i);
            // Many databases return unquoted names in capitals.
            String name = label.equals(label.toUpperCase(Locale.ROOT)) ? label.toLowerCase(Locale.ROOT) : label;
            if (columns.containsKey(name)) {
                throw new DataException("the query has two columns called " + name + "; rename one with AS");
            }
            columns.put(name, switch (row.getObject(i)) {
                case null -> null;
                case Clob _ -> row.getString(i);
                case java.sql.Array array -> Values.json(name, array.getArray());
                case Object value -> Values.json(name, value);
            });
        }
        return columns;
    }

    /** Runs the query at the first row. */
    private final class Cursor<T> extends Spliterators.AbstractSpliterator<T> {
        private final Mapper<? extends T> mapper;
        private final Deque<AutoCloseable> resources = new ArrayDeque<>();
        private @Nullable ResultSet rows;

        Cursor(Mapper<? extends T> mapper) {
            super(Long.MAX_VALUE, ORDERED);
            this.mapper = mapper;
        }

        @Override public boolean tryAdvance(Consumer<? super T> action) {
            try {
                if (rows == null) { rows = open(); }
                if (!rows.next()) { return false; }
                action.accept(mapper.map(rows));
                return true;
            } catch (SQLException failure) {
                throw failed(failure);
            }
        }

        private ResultSet open() throws SQLException {
            Connection connection = connections.open();
            if (ownsConnection) {
                resources.push(connection);
                if (connection.getAutoCommit()) { // PostgreSQL fetches in parts only inside a transaction
                    connection.setAutoCommit(false);
                    resources.push(() -> connection.setAutoCommit(true));
                }
            }
            PreparedStatement statement = connection.prepareStatement(sql);
            resources.push(statement); // also closes its rows
            statement.setFetchSize(FETCHED);
            for (int i = 0; i < parameters.length; i++) { statement.setObject(i + 1, parameters[i]); }
            return statement.executeQuery();
        }

        void close() {
            if (resources.isEmpty()) { return; }
            try {
                resources.pop().close();
            } catch (Exception failure) {
                throw failed(failure);
            } finally {
                close();
            }
        }

        private DataException failed(Exception cause) {
            return new DataException("the query \"" + sql + "\" failed: " + cause.getMessage(), cause);
        }
    }
}
