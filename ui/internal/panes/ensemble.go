package panes

import (
	"fmt"
	"time"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// DrawEnsemble draws a table of ZooKeeper servers at the bottom of the area and returns the space
// that remains. If e is nil, it draws nothing.
func DrawEnsemble(a area, e *model.Ensemble) area {
	if e == nil {
		return a
	}
	height := min(len(e.Servers)+titleAndHeaderRows, a.H/2)
	info := fmt.Sprintf("%d of %d known to be serving", e.Count(model.ServerServing), len(e.Servers))
	t := canvas.Table{{Title: "SERVER", Width: len("SERVER")}, {Title: "ROLE", Width: len("does not report its state")}, {Title: "LATENCY AVG / MAX", Width: 20}}
	for _, s := range e.Servers {
		t[0].Width = max(t[0].Width, min(len(s.Address), a.W/2))
	}
	rows := t.Header(a.TakeLast(height).Pane("ZooKeeper", false, info))
	for y, s := range e.Servers {
		switch {
		case s.State == model.ServerServing && s.Role == "": // only kstate's own session shows that
			t.Row(rows, y, plain, s.Address, s.State.String(), words.NotKnown)
		case s.State == model.ServerServing:
			latency := fmt.Sprintf("%.1f / %d ms", float64(s.Latency)/float64(time.Millisecond), s.MaxLatency.Milliseconds())
			t.Row(rows, y, plain, s.Address, s.Role, latency)
		case s.State.Out():
			t.Row(rows, y, bad, s.Address, s.State.String(), words.NotKnown)
		default:
			t.Row(rows, y, faint, s.Address, s.State.String(), words.NotKnown)
		}
	}
	return a
}

func WhyNoConnection(c model.Connection) string {
	if c.Ensemble.LacksQuorum() {
		return "ZooKeeper has no quorum"
	}
	return words.OrNone(c.Text)
}
