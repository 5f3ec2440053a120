// The numbers of the list's rows. A row counts the runs that are in the comparison, or else those in view. Starling computes them.
"use strict";

const partialRows = new Map(); // a group → { key, numbers } for some of its runs; the numbers are missing until they have arrived

// Returns those of some runs whose results the table beside the list shows.
function selectCompared(some) {
  const study = findComparedStudy();
  if (study)
    return some.filter(run => study.runs.includes(run.id));
  const paired = arms(chosenRuns()).length > 1 && verdict.answer?.seeds;
  return paired ? some.filter(run => chosen.has(run.id) && (paired.length === 0 || paired.includes(run.seed))) : [];
}

// Returns the numbers of a row, which are empty while they are on their way.
// matching: its runs that are in the scope and pass the filter. wanted: receives the request for numbers that are missing.
function findNumbers(matching, wanted) {
  const [{ group }] = matching;
  const whole = experiments.rows[group];
  const compared = selectCompared(matching);
  const counted = compared.length > 0 ? compared : matching;
  const ids = new Set(counted.map(run => run.id));
  if (!whole || whole.counted.every(id => ids.has(id)) && (compared.length === 0 || ids.size === whole.counted.length))
    return whole;
  const key = JSON.stringify(counted.map(run => [run.id, run.state, run.rounds_done, run.measure]));
  const known = partialRows.get(group);
  if (known?.key !== key) {
    const isSameRuns = known?.numbers?.shown.every(id => ids.has(id)) && known.size === ids.size;
    partialRows.set(group, { key, size: ids.size, numbers: isSameRuns ? known.numbers : undefined });
    wanted.set(group, { key, ids: [...ids] });
  }

  return partialRows.get(group).numbers ?? { counted: [...ids], results: [] };
}

// Asks for the numbers that findNumbers has missed.
async function fetchNumbers(wanted) {
  try {
    const reply = await post("/rows", Object.fromEntries([...wanted].map(([group, { ids }]) => [group, ids])));
    for (const [group, numbers] of Object.entries(await reply.json())) {
      if (partialRows.get(group)?.key === wanted.get(group).key)
        partialRows.get(group).numbers = numbers;
    }
  } catch (fault) {
    wanted.forEach((_, group) => partialRows.delete(group));
    throw fault;
  }
}
