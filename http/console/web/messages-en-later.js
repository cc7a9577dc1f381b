// The English messages that the first view does not need. pages.js adds them to those of messages-en.js.

export default {};
