// The English messages that the first view does not need. pages.js adds them to those of messages-en.js.

export default {
  "picker.choose": "Choose a printer",
  "picker.undecided": "Choose a printer from the list.",
  "picker.none": "No printer found",
  "picker.found": "{n} found",
  "picker.more": "And {n} more. Type a name or a place.",
  "picker.redirected": "Comes out at {place}",
  "picker.stopped": "Does not print now",
};
