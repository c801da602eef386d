package term

// Scripted reports that a test presses the keys. The dashboard then keeps each message until the next key, and
// answers F12 in the window title. Only a test binary sets it, before it runs as kstate.
var Scripted bool
