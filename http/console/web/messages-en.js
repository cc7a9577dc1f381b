// The English messages of the first view. The others are in messages-en-later.js.

export default {
  "frame.skip": "To the content",
  "frame.main": "Main",
  "frame.printers": "Printers",
  "frame.jobs": "Jobs",
  "frame.doubt": "In doubt",
  "frame.servers": "Servers",
  "frame.people": "People",
  "frame.toAnswer": "to answer",
  "frame.find": "Find a job",
  "frame.print": "Print a file",
  "frame.theme": "Light or dark",
  "frame.signOut": "Sign out",
  "frame.signIn": "Sign in",
};
