// The edge servers between the clients and the cloud.
"use strict";

const MAX_DRAWN_SERVERS = 8;

function hierarchyView({ count: total, cloud_every: cloudEvery, edge_servers: servers }) {
  const period = cloudEvery === 1 ? "after every round" : `every ${count(cloudEvery)} rounds`;
  let caption = `Each edge server aggregates its clients in every round, and the cloud averages the edge servers ${period}.`;
  if (servers.length < total)
    caption += ` The table lists the first ${servers.length} of ${count(total)} edge servers.`;
  const rows = servers.map((server, index) =>
    [String(index), element("td", describeClients(server)), cell(server.weight, share), cell(server.updates, count)]);
  return [
    ...total <= MAX_DRAWN_SERVERS ? [drawHierarchy(servers)] : [],
    element("p", caption),
    element("div", "", { class: "wide", tabindex: 0, role: "region", "aria-label": "Edge servers" },
      table(["edge server", "client ids", "weight in the cloud", "updates"], rows)),
  ];
}

function describeClients(server) {
  return range(server.first_client, server.first_client + server.clients - 1);
}

function drawHierarchy(servers) {
  const width = Math.max(520, 90 * servers.length);
  const label = "The cloud and its edge servers; the table below has the numbers";
  const drawing = shape("svg", { viewBox: `0 0 ${width} 150`, role: "img", class: "drawn tree", "aria-label": label });
  const drawServer = (name, x, y, colour) => drawing.append(
    shape("rect", { class: colour, x: x - 30, y, width: 60, height: 26, rx: 6 }),
    shape("text", { class: "number", x, y: y + 17, "text-anchor": "middle" }, name));
  const maxWeight = Math.max(...servers.map(server => server.weight));
  servers.forEach((server, index) => {
    const x = width * (index + 0.5) / servers.length;
    const thickness = 0.4 + 2 * server.weight / maxWeight;
    const clients = server.clients === 1 ? "1 client" : `${count(server.clients)} clients`;
    drawing.append(shape("line", { class: "link", x1: width / 2, y1: 26, x2: x, y2: 96, "stroke-width": thickness }));
    drawServer(`edge ${index}`, x, 96, "f0");
    drawing.append(shape("text", { x, y: 142, "text-anchor": "middle" }, clients));
  });
  drawServer("cloud", width / 2, 0, "f2");
  return drawing;
}
