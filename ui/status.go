package ui

import (
	"fmt"
	"strings"
	"time"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
)

// drawStatus draws the second row of the screen. It has badges for the mode, then the source of the
// data, the controller, and the state of the ZooKeeper connection:
//
//	OBSERVE  READ-ONLY  zk1:2181/kafka          controller 2 epoch 7  connected
func (d *dashboard) drawStatus(a area) {
	const (
		sourceMargin  = 1 // blank columns on each side of the source
		controllerGap = 2 // between the controller and the connection
		totalGaps     = 2*sourceMargin + controllerGap
	)
	f := d.frame
	badgesEnd := drawStatusBadges(a, f)

	// If the source doesn't fit, abbreviate the controller, then the connection, then the source itself.
	controller := controllerText(f, "controller")
	connection, connectionStyle := d.connectionText(fullConnectionWording)
	sourceRoom := func() int {
		return a.W - badgesEnd - canvas.Width(controller) - canvas.Width(connection) - totalGaps
	}
	if canvas.Width(f.Source) > sourceRoom() {
		controller = controllerText(f, "ctl")
	}
	if canvas.Width(f.Source) > sourceRoom() {
		connection, _ = d.connectionText(shortConnectionWording)
	}
	source := shortSource(f, sourceRoom())

	connectionX := a.W - canvas.Width(connection)
	a.Put(connectionX, 0, connectionStyle, connection)

	// The controller goes just left of the connection. A source that is still too long pushes it to
	// the right, so that the end of the controller's text is cut off.
	sourceX := badgesEnd + sourceMargin
	sourceEnd := sourceX + canvas.Width(source) + sourceMargin
	controllerX := max(connectionX-controllerGap-canvas.Width(controller), sourceEnd)
	beforeConnection := a.Sub(0, 0, connectionX-1, 1)
	beforeConnection.Put(controllerX, 0, controllerStyle(&f.Controller), controller)
	beforeConnection.Put(sourceX, 0, plain, source)
}

// drawStatusBadges draws the mode and the flags that follow it, and returns the column after them.
func drawStatusBadges(a area, f *frame.Frame) int {
	mode := f.Mode
	if mode.Replays() {
		mode = frame.ReplayMode
	}
	modeStyle := badge
	if mode.NeedsConfirmation() && !f.ReadOnly { // this mode can change a real cluster
		modeStyle = alarm
	}
	x := a.Put(0, 0, modeStyle, " "+strings.ToUpper(string(mode))+" ")

	if f.Context != "" {
		x = a.Put(x, 0, strong, " "+canvas.Clean(f.Context)+" ")
	}
	if f.ReadOnly && !mode.Replays() {
		x = a.Put(x, 0, good, " READ-ONLY ")
	}
	if f.Journal != nil {
		x = drawJournalBadge(a, x, f.Journal)
	}
	if f.Doubts > 0 { // the replayed recording has damaged or missing sections
		x = a.Put(x, 0, alarm, " INCOMPLETE ")
	}
	if facts.DeletionOff(f) {
		x = a.Put(x+1, 0, warn, "delete off")
	}
	return x
}

// A source is never shortened below minSourceWidth. The source of a copy names its original only if
// minOriginalSourceWidth is left for that.
const (
	minSourceWidth         = 12
	minOriginalSourceWidth = minSourceWidth / 2
)

// shortSource returns the frame's source, shortened to about width columns. It cuts out the middle,
// because an address begins with the server and ends with the chroot.
func shortSource(f *frame.Frame, width int) string {
	source := canvas.Clean(f.Source)
	if canvas.Width(source) <= width {
		return source
	}
	if f.ForkOf == nil {
		return canvas.ShortMiddle(source, max(width, minSourceWidth))
	}

	// The source of a simulated copy reads "COPY of ADDRESS at TIME, here ADDRESS". Drop the second
	// address, then shorten or drop the first, but keep the time.
	atTime := " at " + f.ForkOf.Time()
	addressWidth := width - canvas.Width("COPY of ") - canvas.Width(atTime)
	if addressWidth < minOriginalSourceWidth {
		return "COPY" + atTime
	}
	return "COPY of " + canvas.ShortMiddle(canvas.Clean(f.ForkOf.Source), addressWidth) + atTime
}

// A connectionWording holds the words of connectionText that can be abbreviated.
type connectionWording struct{ since, secondsOld string }

var (
	fullConnectionWording  = connectionWording{since: "since ", secondsOld: " s old"}
	shortConnectionWording = connectionWording{since: "", secondsOld: "s"}
)

// connectionText says how current the data on the screen is.
func (d *dashboard) connectionText(wording connectionWording) (string, style) {
	f := d.frame
	if f.Past != nil {
		return d.pastText(), alarm
	}
	if !f.Connection.Connected {
		return " STALE " + wording.since + d.formatTime(f.Connection.Since) + " ", alarm
	}

	isMeasured := f.Connection.Heard != 0
	silentMillis := f.Now - f.Connection.Heard
	if isMeasured && silentMillis >= normalSilenceMillis {
		return "connected, " + text.Itoa(silentMillis/millisPerSecond) + wording.secondsOld, good
	}
	return "connected", good
}

const (
	millisPerSecond = 1000
	// normalSilenceMillis is how long a ZooKeeper server may be silent on a healthy connection.
	normalSilenceMillis = 10 * millisPerSecond
)

// unabbreviatedWidth is the screen width from which labels need no abbreviation.
const unabbreviatedWidth = 100

// drawJournalBadge shows at column x whether the journal, the file to which the history is being
// written, is complete. It returns the column after the badge.
func drawJournalBadge(a area, x int, journal *frame.JournalStatus) int {
	switch {
	case journal.Failing != "" && journal.Lost > 0:
		return a.Put(x, 0, alarm, fmt.Sprintf(" JOURNAL ERROR, %d LOST ", journal.Lost))
	case journal.Failing != "":
		return a.Put(x, 0, alarm, " JOURNAL ERROR ")
	case journal.Lost > 0:
		return a.Put(x, 0, alarm, fmt.Sprintf(" JOURNAL LOST %d ", journal.Lost))
	case a.W < unabbreviatedWidth:
		return a.Put(x+1, 0, good, "rec")
	}
	return a.Put(x+1, 0, good, "recording")
}

// formatTime formats a time of day in the dashboard's time zone.
func (d *dashboard) formatTime(unixMillis int64) string {
	return time.UnixMilli(unixMillis).In(d.zone).Format(time.TimeOnly)
}

// controllerText identifies the controller, as in "controller 2 epoch 7". The noun is "controller" or
// an abbreviation of it.
func controllerText(f *frame.Frame, noun string) string {
	c := &f.Controller
	if c.Status == "" && f.Past != nil {
		return noun + " unknown"
	}

	var text string
	switch {
	case c.ID < 0:
		text = "no " + noun
	case c.Self:
		text = noun + " kstate"
	default:
		text = fmt.Sprintf("%s %d", noun, c.ID)
	}

	hasUnusualStatus := c.Status != "" && c.Status != model.ControllerActive && c.Status != model.ControllerAbsent
	if hasUnusualStatus {
		text += " (" + strings.ReplaceAll(string(c.Status), "-", " ") + ")"
	}

	switch {
	case f.HasNoControllerState(): // without in-memory state, the epoch is unknown
		return text
	case c.Epoch < 0:
		return text + " no epoch"
	}
	return fmt.Sprintf("%s epoch %d", text, c.Epoch)
}

func controllerStyle(c *model.ControllerStatus) style {
	if c.Status == model.ControllerActive {
		return strong
	}
	return bad
}
