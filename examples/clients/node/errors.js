"use strict";

/** An option or file is invalid, or this client does not support the experiment. The message is shown only at the site. */
class InputError extends Error {}

/** The stream is unusable, and a new one may work. */
class BrokenStream extends Error {}

/** The server asks for a client state that this process does not have. */
class LostState extends Error {}

module.exports = { InputError, BrokenStream, LostState };
