package ui

import (
	"strings"
	"testing"

	"kstate/model"
	"kstate/model/frame"
)

// A notice is a message from a frame that the dashboard shows above its footer for a while.

// disconnectedNotice is the start of the notice in disconnectedFrame.
const disconnectedNotice = "lost the connection"

func TestLongNoticeIsCutAndOffersFullMessage(t *testing.T) {
	const noticeRow = 22
	text := "topic orders cannot be read: " + strings.Repeat("its znode is no JSON, ", 6) + "and so on to the end"
	f := labFrame()
	f.Notices = []frame.Notice{{Seq: 1, At: testNow, Level: model.Warn, Text: text}}
	s := newScreen(f, 80, 24)

	row := strings.Split(s.text(), "\n")[noticeRow]
	if want := "… N full message"; !strings.HasSuffix(row, want) {
		t.Errorf("got notice row %q, want it to end with %q", row, want)
	}

	s.pressKeys("N")
	checkContains(t, "after N", s.text(), "so on to the end")
}

// Each frame repeats the notice, which must not restart its time.
func TestNoticeExpires(t *testing.T) {
	frameAfter := func(millis int64) *frame.Frame {
		f := disconnectedFrame()
		f.Now += millis
		return f
	}
	s := newScreen(disconnectedFrame(), 80, 24)
	checkContains(t, "at first", s.text(), disconnectedNotice+" to ZooKeeper")

	s.setFrame(frameAfter(errorNoticeMillis))
	checkContains(t, "in its last millisecond", s.text(), disconnectedNotice)

	s.setFrame(frameAfter(errorNoticeMillis + 1))
	checkOmits(t, "after its time", s.text(), disconnectedNotice)
}

func TestKeyDismissesNoticeButNotStatus(t *testing.T) {
	s := newScreen(disconnectedFrame(), 80, 24)

	s.pressKeys("2")

	checkOmits(t, "after a key", s.text(), disconnectedNotice)
	checkContains(t, "after a key", s.text(), "STALE 18:36:39", "READ-ONLY")
}
