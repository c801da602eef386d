package panes

import (
	"slices"
	"strings"

	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/words"
)

// AssumptionLines say, below the health strip, what its counts rest on. While nothing is wrong, Home says that.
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

// NoKafkaLines offer the lab on a server without Kafka. kstate would not have started if another chroot had a cluster.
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

// WithAskKey names the key where a text, which the command line shares, names the flag that asks the brokers.
// press says how to get to the key. Commands keep their flag.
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
