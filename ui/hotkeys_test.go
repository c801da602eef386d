package ui

// The dashboard's one-letter keys, named for what they do. docs/keys.md describes them.
const (
	// Changing the cluster.
	electHotkey          = "V"
	createTopicHotkey    = "C"
	addPartitionsHotkey  = "A"
	deleteTopicHotkey    = "D"
	reassignHotkey       = "R"
	moveControllerHotkey = "M"
	fixHotkey            = "f"

	// Experimenting in the lab.
	killBrokerHotkey     = "K"
	startBrokerHotkey    = "S"
	shutDownBrokerHotkey = "d"
	restartBrokerHotkey  = "r"
	breakMenuHotkey      = "Z"
	faultHotkey          = "F"
	configHotkey         = "O"
	resetLabHotkey       = "X"
	scenariosHotkey      = "x"
	labCopyHotkey        = "L" // copies the cluster into a lab, or discards the copy
	compareHotkey        = "="

	// Debugging the controller.
	continueHotkey     = "c"
	slowerHotkey       = "-"
	stepSizeHotkey     = "u"
	abandonHotkey      = "Q"
	runUntilHotkey     = "U"
	breakpointsHotkey  = "*"
	previousStopHotkey = "["
	presentHotkey      = "."

	// Looking around.
	nextProblemHotkey       = "n"
	whyHotkey               = "w"
	listProblemsHotkey      = "!"
	inspectControllerHotkey = "8"
	logEntriesHotkey        = "v"
	filterHotkey            = "/"
	zoomHotkey              = "z"
	paletteHotkey           = ":"
	messagesHotkey          = "N"
	helpHotkey              = "?"
)
