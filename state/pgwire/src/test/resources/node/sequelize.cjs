// Takes Sequelize through a schema's life, for NodeClientsTest. The PG* variables name the database.
const assert = require('node:assert/strict');
const { Sequelize, DataTypes, Op } = require('sequelize');

const { PGUSER, PGHOST, PGPORT, PGDATABASE } = process.env;
const sequelize = new Sequelize(`postgres://${PGUSER}@${PGHOST}:${PGPORT}/${PGDATABASE}`, { logging: false });
const schema = sequelize.getQueryInterface();

const Port = sequelize.define('port', { name: { type: DataTypes.STRING(40), allowNull: false, unique: true } });
const Call = sequelize.define('call', {
  fee: DataTypes.DECIMAL(8, 2),
  day: DataTypes.DATEONLY,
  cargo: DataTypes.JSONB,
  tags: DataTypes.ARRAY(DataTypes.TEXT),
}, { indexes: [{ fields: ['portId', 'day'] }] });
Port.hasMany(Call, { onDelete: 'CASCADE' });

async function migrate() {
  await sequelize.authenticate();
  await sequelize.sync();
  await sequelize.sync({ alter: true });
  await schema.addColumn('ports', 'berths', { type: DataTypes.INTEGER, allowNull: false, defaultValue: 1 });
}

async function writeAndQuery() {
  const port = await Port.create({ name: 'Köln' });
  await sequelize.transaction(transaction => Call.bulkCreate([1, 2, 3].map(n =>
    ({ portId: port.id, fee: n * 1.5, day: `2024-02-2${6 + n}`, cargo: { crates: n }, tags: [`n${n}`] })), { transaction }));
  await assert.rejects(Port.create({ name: 'Köln' }), { name: 'SequelizeUniqueConstraintError', fields: { name: 'Köln' } });
  await Call.upsert({ id: 1, fee: 9 });

  const found = await Port.findOne({
    include: { model: Call, where: { cargo: { crates: { [Op.gt]: 1 } }, tags: { [Op.contains]: ['n3'] } } },
  });
  assert.deepEqual(found.calls.map(call => [call.fee, call.day]), [['4.50', '2024-02-29']]);
  assert.deepEqual(found.createdAt, port.createdAt);
  assert.equal(await Call.sum('fee'), 16.5);
  await port.destroy();
  assert.equal(await Call.count(), 0);
}

async function introspect() {
  assert.deepEqual((await schema.showAllTables()).sort(), ['calls', 'ports']);
  const { id, name, berths } = await schema.describeTable('ports');
  assert.deepEqual([id.primaryKey, name.type, name.allowNull, berths.defaultValue], [true, 'CHARACTER VARYING(40)', false, '1']);
  assert.deepEqual((await schema.showIndex('calls')).map(index => [index.name, index.fields.map(field => field.attribute)]),
    [['calls_pkey', ['id']], ['calls_port_id_day', ['portId', 'day']]]);
  assert.deepEqual((await schema.getForeignKeyReferencesForTable('calls')).map(key => key.referencedTableName), ['ports']);
}

migrate().then(writeAndQuery).then(introspect).then(() => sequelize.drop())
  .then(() => console.log('passed')).finally(() => sequelize.close());
