// Takes Knex and node-postgres through a schema's life, for NodeClientsTest. The PG* variables name the database.
const assert = require('node:assert/strict');

const migrations = {
  '1_create': {
    up: knex => knex.schema
      .createTable('ports', table => {
        table.increments();
        table.string('name', 40).notNullable().unique();
        table.enu('kind', ['sea', 'river'], { useNative: true, enumName: 'port_kind' }).defaultTo('sea');
        table.timestamps(true, true);
        table.comment('Places to call at');
      })
      .createTable('calls', table => {
        table.bigIncrements();
        table.integer('port_id').notNullable().references('ports.id').onDelete('CASCADE').index();
        table.decimal('fee', 8, 2).checkPositive();
        table.jsonb('cargo');
        table.specificType('tags', 'text[]');
        table.string('note', 10);
      }),
    down: knex => knex.schema.dropTable('calls').dropTable('ports').raw('drop type port_kind'),
  },
  '2_alter': {
    up: knex => knex.schema
      .alterTable('calls', table => {
        table.uuid('token').defaultTo(knex.fn.uuid());
        table.text('note').defaultTo('none').alter();
      })
      .alterTable('calls', table => table.renameColumn('note', 'remark')),
    down: knex => knex.schema.alterTable('calls', table => {
      table.dropColumn('token');
      table.renameColumn('remark', 'note');
    }),
  },
};

const knex = require('knex')({
  client: 'pg',
  connection: {},
  migrations: {
    migrationSource: {
      getMigrations: async () => Object.keys(migrations),
      getMigrationName: name => name,
      getMigration: async name => migrations[name],
    },
  },
});

async function migrate() {
  assert.deepEqual(await knex.migrate.up(), [1, ['1_create']]);
  assert.deepEqual(await knex.migrate.latest(), [2, ['2_alter']]);
  assert.deepEqual((await knex.migrate.latest())[1], []);
  assert.equal(await knex.migrate.status(), 0);
}

async function write() {
  assert.deepEqual(await knex('ports').insert([{ name: 'Bergen' }, { name: 'Köln', kind: 'river' }], ['id', 'kind']),
    [{ id: 1, kind: 'sea' }, { id: 2, kind: 'river' }]);
  const calls = Array.from({ length: 250 }, (_, i) =>
    ({ port_id: 1 + i % 2, fee: i + 0.5, cargo: { crates: i, cold: i % 50 === 0 }, tags: ['a b', `n${i}`] }));
  assert.equal((await knex.batchInsert('calls', calls, 100).returning('id')).at(-1).id, '250');
  await knex('ports').insert({ name: 'Bergen', kind: 'river' }).onConflict('name').merge(['kind']);
  await knex.transaction(async outer => {
    await outer('calls').where({ id: 1 }).increment('fee', 1);
    await assert.rejects(outer.transaction(inner => inner('ports').insert({ name: 'Köln' })),
      { code: '23505', constraint: 'ports_name_unique', table: 'ports' });
    assert.equal((await outer('calls').where({ id: 1 }).forUpdate().first()).fee, '1.50');
  });
}

async function query() {
  assert.deepEqual(
    await knex('ports as p').join('calls as c', 'c.port_id', 'p.id').select('p.name', 'p.kind')
      .count({ calls: '*' }).sum({ fees: 'fee' }).groupBy('p.id').orderBy('p.name'),
    [{ name: 'Bergen', kind: 'river', calls: '125', fees: '15563.50' },
      { name: 'Köln', kind: 'river', calls: '125', fees: '15687.50' }]);
  assert.deepEqual(
    await knex('calls').select('cargo', 'tags', 'remark').whereJsonSupersetOf('cargo', { cold: true })
      .whereJsonPath('cargo', '$.crates', '>', 100).orderBy('id').limit(1).offset(1),
    [{ cargo: { cold: true, crates: 200 }, tags: ['a b', 'n200'], remark: 'none' }]);
  assert.deepEqual(await knex('ports').whereILike('name', 'b%').whereRaw('id = any(?)', [[1, 2]]).pluck('id'), [1]);

  const instant = new Date('2024-03-10T09:30:00.123Z');
  const { rows: [row] } = await knex.raw('select ?::timestamptz as at, ?::bytea as bytes, ?::interval as span',
    [instant, Buffer.from([0, 255]), '1 day 02:00']);
  assert.deepEqual([row.at, row.bytes, { ...row.span }], [instant, Buffer.from([0, 255]), { days: 1, hours: 2 }]);
}

async function introspect() {
  const column = (type, nullable, defaultValue = null, maxLength = null) => ({ type, nullable, defaultValue, maxLength });
  assert.deepEqual(await knex('ports').columnInfo(), {
    id: column('integer', false, "nextval('ports_id_seq'::regclass)"),
    name: column('character varying', false, null, 40),
    kind: column('USER-DEFINED', true, "'sea'::port_kind"),
    created_at: column('timestamp with time zone', false, 'CURRENT_TIMESTAMP'),
    updated_at: column('timestamp with time zone', false, 'CURRENT_TIMESTAMP'),
  });
  assert.deepEqual(await knex('calls').columnInfo('remark'), column('text', true, "'none'::text"));
  assert.equal(await knex.schema.hasColumn('calls', 'note'), false);
}

async function rollBack() {
  await knex.migrate.rollback({}, true);
  assert.equal(await knex.schema.hasTable('ports'), false);
  assert.equal(await knex.migrate.currentVersion(), 'none');
}

migrate().then(write).then(query).then(introspect).then(rollBack)
  .then(() => console.log('passed')).finally(() => knex.destroy());
