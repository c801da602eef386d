package panes

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// AssumptionLines returns a note on the assumptions and missing data that affect the health counts.
// The note appears below the health strip. If there are no findings, AssumptionLines returns nil
// because the Home tab shows the assumptions instead.
func AssumptionLines(f *model.Frame, w int) []line {
	a, asking := f.Attention, f.Asking
	if a == nil || a.Unknown != "" || len(a.Concerns) == 0 {
		return nil
	}
	assumed, unasked := a.Assumed, ""
	switch {
	case asking == nil:
	case !asking.On:
		assumed, _, _ = strings.Cut(assumed, " (") // the key does as much as the flag
		unasked = "brokers not queried (press a to query)"
	case asking.Problem != "" && f.Mode != model.LabMode: // there, the operator has caused it
		unasked = asking.Problem
	case len(a.Gaps) > 0 && f.Mode != model.LabMode:
		unasked = "unknown: " + model.FirstOf(a.Gaps, 1, "")
	}
	text := unasked
	if assumed != "" {
		text = strings.TrimSuffix("assuming "+assumed+"; "+unasked, "; ")
	}
	if text == "" {
		return nil
	}
	lines := canvas.WrapText(warn, " "+words.Capitalized(text), w, 1)
	if len(lines) > 2 {
		return []line{lines[0], slices.Concat(lines[1:]...)}
	}
	return lines
}

// NoKafkaLines returns a notice if the live ZooKeeper server has no brokers or topics, and nil
// otherwise. The notice suggests starting a simulated cluster. It doesn't suggest trying another
// chroot, because kstate would have exited at startup if it had found a cluster there.
func NoKafkaLines(f *model.Frame, w int) []line {
	a := f.Attention
	isLive := f.Mode != model.LabMode && !f.Mode.Replays()
	if !isLive || a == nil || a.Unknown != "" || a.View == nil || a.View.KRaft || a.View.TopicCount+len(a.View.Brokers()) > 0 {
		return nil
	}
	servers, _, _ := strings.Cut(f.Source, "/")
	lines := canvas.WrapText(warn, " If you had a cluster here, restore ZooKeeper's data before any broker restarts.", w, 1)
	lines = append(lines, canvas.WrapText(plain, " No brokers or topics found. To simulate a cluster on this server, run:", w, 1)...)
	return append(lines, canvas.WrapText(heading, " kstate lab --zookeeper "+servers, w, 1)...)
}

// WithAskKey adapts a command-line message for the dashboard. Where the message advises passing
// --ask-brokers, WithAskKey substitutes the given key instruction, such as "press a". Shell
// commands within the message keep the flag.
func WithAskKey(f *model.Frame, text, press string) string {
	const flag = "--ask-brokers"
	if f.Asking == nil || f.Asking.On || !strings.Contains(text, flag) {
		return text
	}
	return strings.NewReplacer("("+flag+")", "("+press+" to query them)",
		"pass "+flag+")", press+" to query the brokers)",
		"Pass "+flag+", --properties or", words.Capitalized(press)+", or pass --properties or",
		"Pass "+flag+" or", words.Capitalized(press)+", or pass").Replace(text)
}

// CloseAndAsk is the way to the key from a dialog.
const CloseAndAsk = "close this and press a"
