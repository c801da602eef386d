package term

// Scripted is true if a test is pressing the keys. The dashboard then shows each message until the
// next key, and replies to F12 in the window title. Only a test binary sets it, before it runs as
// kstate.
var Scripted bool
