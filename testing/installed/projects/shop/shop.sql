create table orders as select x as id, 'Where is order ' || x || '?' as question from system_range(1, 40);
create table tickets as select id, question, 'Order ' || id || ' is on its way.' as answer from orders;
