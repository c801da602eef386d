package panes

import (
	"fmt"
	"time"

	"kstate/model"
	"kstate/model/frame"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// DrawEnsemble draws a table of ZooKeeper servers at the bottom of the area and returns the space
// that remains. The table takes at most half of the rows. If ensemble is nil, it draws nothing.
func DrawEnsemble(a area, ensemble *model.Ensemble) area {
	const (
		roleWidth    = len("does not report its state")
		latencyWidth = 20
	)
	if ensemble == nil {
		return a
	}

	addressWidth := len("SERVER")
	for _, server := range ensemble.Servers {
		addressWidth = max(addressWidth, min(len(server.Address), a.W/2))
	}
	table := canvas.Table{
		{Title: "SERVER", Width: addressWidth},
		{Title: "ROLE", Width: roleWidth},
		{Title: "LATENCY AVG / MAX", Width: latencyWidth},
	}

	height := min(titleAndHeaderRows+len(ensemble.Servers), a.H/2)
	info := fmt.Sprintf("%d of %d known to be serving", ensemble.Count(model.ServerServing), len(ensemble.Servers))
	pane := a.TakeLast(height).Pane("ZooKeeper", false, info)
	body := table.Header(pane)

	for y, server := range ensemble.Servers {
		isServing := server.State == model.ServerServing
		switch {
		case isServing && server.Role != "":
			table.Row(body, y, plain, server.Address, server.Role, latencyText(server))
		case isServing:
			// The server gave no details. kstate knows that it serves only from its own session.
			table.Row(body, y, plain, server.Address, server.State.String(), words.NotKnown)
		case server.State.Out():
			table.Row(body, y, bad, server.Address, server.State.String(), words.NotKnown)
		default:
			table.Row(body, y, faint, server.Address, server.State.String(), words.NotKnown)
		}
	}
	return a
}

// latencyText formats a server's average and maximum latency, as in "0.5 / 1000 ms".
func latencyText(server model.EnsembleServer) string {
	averageMillis := float64(server.Latency) / float64(time.Millisecond)
	return fmt.Sprintf("%.1f / %d ms", averageMillis, server.MaxLatency.Milliseconds())
}

// WhyNoConnection returns the reason why the connection to ZooKeeper is down.
func WhyNoConnection(c frame.Connection) string {
	if c.Ensemble.LacksQuorum() {
		return "ZooKeeper has no quorum"
	}
	return words.OrNone(c.Text)
}
