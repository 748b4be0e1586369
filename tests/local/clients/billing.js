// The service `billing` in Node.js, traced by dd-trace. See README.md.
require("dd-trace").init();

const net = require("node:net");
const express = require("express");
const StatsD = require("hot-shots");
const pg = require("pg");
const pino = require("pino");
const winston = require("winston");

const loggers = [
  pino({ base: null, formatters: { level: (label) => ({ level: label }) } }),
  winston.createLogger({ format: winston.format.json(), transports: [new winston.transports.Console()] }),
];
const metrics = new StatsD();

// The tracer wraps the client, so PostgreSQL's server need only say "authenticated" and "ready".
const READY = "Z\0\0\0\x05I";
const database = net.createServer((socket) => {
  socket.once("data", () => {
    socket.write(`R\0\0\0\x08\0\0\0\0${READY}`);
    socket.on("data", () => socket.write(READY));
  });
});
let pool;
let payments = 0;

const app = express();
app.post("/pay", async (request, response) => {
  payments += 1;
  await pool.query(`UPDATE accounts SET paid = ${payments} WHERE email = 'user${payments}@example.com'`);
  const answer = await fetch(`${process.env.PROVIDER_URL}/charge?${new URLSearchParams(request.query)}`);
  await answer.text();
  metrics.increment("billing.payments");
  if (!answer.ok) {
    for (const logger of loggers) logger.error("the provider failed");
    metrics.event("Payment failed — provider", "Zahlung gestört", { alert_type: "error" });
  }
  response.sendStatus(answer.ok ? 200 : 500);
});

database.listen(0, "127.0.0.1", () => {
  pool = new pg.Pool({ host: "127.0.0.1", port: database.address().port, user: "billing", database: "billing" });
  app.listen(process.env.PORT, "127.0.0.1");
});
