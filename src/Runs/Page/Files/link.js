// The address names the runs that are chosen, and behind them how they are shown: #ID,ID&x=bytes&seeds=single.
"use strict";

// The address that a command prints signs its owner in. The token then leaves the address, so that no copied link has it.
function takeToken() {
  const token = /^#token=([\w.-]+)$/.exec(location.hash)?.[1];
  if (token) {
    sessionStorage.setItem("token", token);
    history.replaceState(null, "", "#");
  }

  return token;
}

takeToken();
const [linked, ...linkedView] = location.hash.slice(1).split("&");
const chosen = new Set(linked.split(",").filter(Boolean)); // ids of runs
const view = Object.fromEntries(new URLSearchParams(linkedView.join("&")));
let isFollowingStudy = Boolean(view.study) && chosen.size === 0; // the study, not the user, selects the runs

// Back, Forward and a bookmark load the page again, so that an address has only one way to become a view.
addEventListener("hashchange", () => takeToken() ? keep({}, false) : location.reload());

// Changes how runs are shown; an empty value is the usual one. isStep: whether Back undoes it.
function keep(changes = {}, isStep = true) {
  Object.assign(view, changes);
  const kept = new URLSearchParams(Object.entries(view).filter(([, value]) => value)).toString();
  const ids = isFollowingStudy ? "" : [...chosen].join(",");
  const fragment = `${ids}${kept && `&${kept}`}`;
  if (fragment !== location.hash.slice(1))
    history[isStep ? "pushState" : "replaceState"](null, "", `#${fragment}`);
}
