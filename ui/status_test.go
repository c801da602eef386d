package ui

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/model"
	"kstate/model/frame"
)

// The status row is the second row of the screen. It shows the mode, the cluster's address (its
// source), the controller and the connection, and shortens them to fit.

// statusRow returns the status row for f on a terminal of the given width.
func statusRow(f *frame.Frame, width int) string {
	return strings.Split(newScreen(f, width, 24).text(), "\n")[1]
}

func TestStatusRowShowsJournalState(t *testing.T) {
	const diskFull = "no space left on device"
	tests := []struct {
		name    string
		width   int
		journal *frame.JournalStatus
		want    string
	}{
		{"recording, narrow", 80, &frame.JournalStatus{}, " rec "},
		{"recording, wide", 160, &frame.JournalStatus{}, " recording "},
		{"records lost", 80, &frame.JournalStatus{Lost: 12}, " JOURNAL LOST 12 "},
		{"failing", 80, &frame.JournalStatus{Failing: diskFull}, " JOURNAL ERROR "},
		{"failing and records lost", 80, &frame.JournalStatus{Failing: diskFull, Lost: 7}, " JOURNAL ERROR, 7 LOST "},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := frameInMode(frame.ControlMode)
			f.Journal = tt.journal

			checkContains(t, "the status row", statusRow(f, tt.width), tt.want, "connected")
		})
	}

	t.Run("no journal", func(t *testing.T) {
		row := statusRow(frameInMode(frame.ControlMode), 80)

		checkContains(t, "the status row", row, "connected")
		checkOmits(t, "the status row", row, "rec")
	})
}

// A long source is cut in the middle. The source of a copy includes the time at which it was made,
// which is not cut.
func TestStatusRowShortensLongSource(t *testing.T) {
	const (
		longSource  = "zookeeper-1.example.org:2181,zookeeper-2.example.org:2181/kafka"
		shortSource = "127.0.0.1:2181"
		copyTime    = "at 2026-11-30 03:45:50Z"
	)
	copiedAt := time.Date(2026, 11, 30, 3, 45, 50, 0, time.UTC)
	tests := []struct {
		name         string
		width        int
		source       string
		isCopy       bool
		disconnected bool
		journal      *frame.JournalStatus
		want         []string
	}{
		{
			name: "narrow", width: 80, source: longSource,
			want: []string{" zookeeper-1.", "…", ":2181/kafka "},
		},
		{
			name: "wide", width: 200, source: longSource,
			want: []string{" " + longSource + " "},
		},
		{
			name: "copy, narrow", width: 80, source: longSource, isCopy: true,
			want: []string{" COPY of zookee…kafka " + copyTime + " "},
		},
		{
			name: "copy, medium", width: 120, source: longSource, isCopy: true,
			want: []string{" COPY of zookeeper-1.", "…", ":2181/kafka " + copyTime + " "},
		},
		{
			name: "copy, wide", width: 200, source: longSource, isCopy: true,
			want: []string{" COPY of " + longSource + " " + copyTime + ", here 127.0.0.1:42811 "},
		},
		{
			name: "copy of short source, narrow", width: 80, source: shortSource, isCopy: true,
			want: []string{" COPY of 127.0.…:2181 " + copyTime + " "},
		},
		{
			name: "copy of short source that fits", width: 100, source: shortSource, isCopy: true,
			want: []string{" COPY of 127.0.0.1:2181 " + copyTime + " "},
		},
		{
			name: "stale marker leaves no room", width: 80, source: longSource, isCopy: true, disconnected: true,
			want: []string{" COPY " + copyTime + " ", " STALE 18:"},
		},
		{
			name: "no room for wide characters", width: 75, source: "字字字字字字", isCopy: true,
			journal: &frame.JournalStatus{},
			want:    []string{" COPY " + copyTime + " ", " rec "},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			f := labFrame()
			f.Source = tt.source
			f.Journal = tt.journal
			if tt.isCopy {
				f.ForkOf = &frame.ForkOrigin{Source: tt.source, At: copiedAt.UnixMilli()}
				f.Source = f.ForkOf.String() + ", here 127.0.0.1:42811"
			}
			if tt.disconnected {
				f.Connection = frame.Connection{Since: testNow}
			}

			row := statusRow(f, tt.width)

			checkContains(t, "the source", row, tt.want...)
			checkContains(t, "the controller", row, "kstate epoch 1 ")
		})
	}
}

func TestStatusRowShowsAgeOfOldData(t *testing.T) {
	tests := []struct {
		width      int
		ageMillis  int64
		wantSuffix string
	}{
		{width: 80, ageMillis: 3_900, wantSuffix: "connected"},
		{width: 160, ageMillis: 13_900, wantSuffix: "connected, 13 s old"},
	}
	for _, tt := range tests {
		f := frameInMode(frame.ObserveMode)
		f.Source = "zookeeper-1.example.org:2181/kafka"
		f.Controller = model.ControllerStatus{Status: "active", ID: 1, Epoch: 3}
		f.Connection.Heard = f.Now - tt.ageMillis

		row := strings.TrimRight(statusRow(f, tt.width), " ")

		if !strings.HasSuffix(row, tt.wantSuffix) {
			t.Errorf("data %d ms old: got %q, want it to end with %q", tt.ageMillis, row, tt.wantSuffix)
		}
	}
}

func TestStatusRowShowsThatDeletionIsDisabled(t *testing.T) {
	for _, enabled := range []bool{true, false} {
		for _, width := range []int{80, 160} {
			f := frameInMode(frame.ControlMode)
			f.Journal = &frame.JournalStatus{}
			f.Settings = []model.SettingValue{{Name: "delete.topic.enable", Value: strconv.FormatBool(enabled)}}

			row := statusRow(f, width)

			label := fmt.Sprintf("delete.topic.enable=%t, width %d", enabled, width)
			checkContains(t, label, row, "connected", "kstate epoch")
			if enabled {
				checkOmits(t, label, row, " delete off ")
			} else {
				checkContains(t, label, row, " delete off ")
			}
		}
	}
}
