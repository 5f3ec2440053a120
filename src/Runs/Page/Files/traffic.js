// Bytes by link, and what messages consist of.
"use strict";

function trafficView(run, { traffic, parameters, is_decentralised: isDecentralised }) {
  const hasCloud = traffic.cloud !== undefined && traffic.cloud !== null;
  const links = isDecentralised
    ? [{ name: "between neighbours", all: traffic.up, wasted: 0 }]
    : [
      { name: hasCloud ? "up, to the edge servers" : "up, to the server", all: traffic.up + traffic.wasted_up, wasted: traffic.wasted_up },
      { name: "down, to the clients", all: traffic.down, wasted: traffic.wasted_down },
      ...hasCloud ? [{ name: "between edge servers and cloud", all: traffic.cloud, wasted: 0 }] : [],
    ];
  const most = Math.max(...links.map(link => link.all)) || 1;
  const bars = links.flatMap(link => [
    element("p", `${link.name}: ${bytes(link.all)}`),
    shape("svg", { viewBox: "0 0 100 1", preserveAspectRatio: "none", class: "bar", "aria-hidden": "true" }, "",
      shape("rect", { class: "f0", width: 100 * (link.all - link.wasted) / most, height: 1 }),
      shape("rect", { class: "f1", x: 100 * (link.all - link.wasted) / most, width: 100 * link.wasted / most, height: 1 })),
  ]);
  const legend = element("ul", "", { class: "key" },
    ...["used", "wasted: late or lost"].map((part, i) => element("li", "", {}, element("i", "", { class: `b${i}` }), part)));
  const each = traffic.updates > 0 ? traffic.up / traffic.updates : 0;
  return [
    // A single bar would have nothing to be compared with.
    ...isDecentralised ? [element("p", `Total between neighbours: ${bytes(traffic.up)}.`)] : [...bars, legend],
    ...[["Up", traffic.up_by], ["Down", traffic.down_by]].slice(0, isDecentralised ? 1 : 2).filter(([, fields]) => fields?.length > 0).map(([name, fields]) =>
      element("p", `${isDecentralised ? "Messages" : name}: ${fields.map(field => `${bytes(field.bytes)} for ${field.name}`).join(", ")}.`)),
    element("p", `A ${isDecentralised ? "node" : "participant"} sent ${bytes(each)} per round on average; the ${count(parameters)} parameters take `
      + `${bytes(4 * parameters)} uncompressed.`),
    numbers("Bytes", () => table(["link", "bytes", "wasted"], links.map(link => [link.name, cell(link.all, count), cell(link.wasted, count)]))),
  ];
}
