package ui

import (
	"slices"
	"strings"

	"kstate/internal/query"
	"kstate/model"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/facts"
	"kstate/ui/internal/panes"
	"kstate/ui/internal/story"
	"kstate/ui/internal/words"
)

// deletionList is the view that lists the topics queued for deletion. It is a pane of both the Home
// and the Step tab.
//
// Selecting a topic makes the Step tab follow it, which means showing that topic's progress alone.
// The followed topic has lines of details below its row. It also gets a row, at the top, just before
// it enters the queue and after it has left it.
type deletionList struct {
	filteredList[string, deletionRow]
	following *story.Following

	// detailed is set in the Step tab. There, the followed topic's details take precedence over other topics' rows,
	// and include the controller's deletion sets that contain the topic, such as topicsToBeDeleted.
	detailed bool
}

// A deletionRow is a queued topic, as the list's filter sees it.
type deletionRow struct {
	topic string
	frame *model.Frame
}

func (r deletionRow) isBlocked() bool { return isDeletionBlocked(r.frame, r.topic) }

// isDeletionBlocked reports whether the topic's deletion is waiting for something, such as a broker that is down.
func isDeletionBlocked(f *model.Frame, topic string) bool {
	return story.DeletionFindings(f.Attention, topic).Waits != nil
}

var deletionRows = &rowKind[string, deletionRow]{
	noun: "topic",
	fields: query.Fields[deletionRow]{
		{Name: "topic", About: "topic name", Text: func(r deletionRow) string { return r.topic }},
		{Name: "stuck", About: "the deletion is blocked", Flag: deletionRow.isBlocked},
	},
	source:     func(f *model.Frame) rowSource[string] { return queueSource{&f.Cluster().TopicsToBeDeleted} },
	row:        func(f *model.Frame, topic string) deletionRow { return deletionRow{topic, f} },
	hasProblem: deletionRow.isBlocked,
}

// A queueSource is a rowSource of the topics that are queued for deletion.
type queueSource struct{ topics *model.TopicSet }

func (s queueSource) Compare(a, b string) int        { return strings.Compare(a, b) }
func (s queueSource) Has(k string) bool              { return s.topics.Has(k) }
func (s queueSource) First() (string, bool)          { return s.topics.After("") }
func (s queueSource) Last() (string, bool)           { return s.topics.Last() }
func (s queueSource) After(k string) (string, bool)  { return s.topics.After(k) }
func (s queueSource) Before(k string) (string, bool) { return s.topics.Before(k) }

func (l *deletionList) keys() []binding {
	return append(stepKeys(debuggerKey), binding{
		Binding:     bind("step through", "enter"),
		description: "follow the selected deletion in the Step view",
		footer:      footerViewing,
		disabled:    noRowSelected,
		run:         (*dashboard).followTopic,
	})
}

// isAboutBlockedDeletion reports whether a finding is about a topic whose deletion is blocked. c may be nil.
func isAboutBlockedDeletion(f *model.Frame, c *model.Concern) bool {
	return c != nil && c.About.Kind == model.TopicSubject && isDeletionBlocked(f, c.About.Topic)
}

// blockedDeletionHint tells the operator how to unblock the followed deletion and step through the rest of it. It
// returns "" if the deletion isn't blocked, or if its fix would leave nothing to step through.
func (d *dashboard) blockedDeletionHint() string {
	f := d.frame
	topic := d.following.Topic()
	fix := facts.BestFix(f, topic)
	if f.Past != nil || fix == nil || !isDeletionBlocked(f, topic) {
		return ""
	}

	// Once the request is gone from ZooKeeper, the fix is to cancel the deletion.
	isRequestGone := f.Attention.View != nil && !f.Attention.View.IsQueued(topic)
	startsNoWork := len(fix.Act) > 0 && !slices.ContainsFunc(fix.Act, startsWork)
	if isRequestGone || startsNoWork {
		return ""
	}

	switch {
	case f.Mode.Beside() || f.OnStandby(): // kstate is not the controller
		return "To keep stepping on a copy, press L, then f and s."
	case cannotAct(d, fix.Act) == "": // kstate can apply the fix itself
		return "To keep stepping, press f, then s."
	case d.pace.Held: // the controller is already paused
		return "To keep stepping, " + words.FixTitle(&fix.Remedy) + " now."
	default:
		return "To keep stepping, press space, then " + words.FixTitle(&fix.Remedy) + "."
	}
}

func (l *deletionList) chosen(f *model.Frame) model.Subject {
	if r, ok := l.current(f); ok {
		return words.TopicSubject(r.topic)
	}
	return model.Subject{}
}

// maxDeletionDetails is the most lines of details that the followed topic can have: its stages, its fix and its sets.
const maxDeletionDetails = 3

// height returns the number of lines needed for the title, up to maxTopics topics and the followed topic's details.
func (l *deletionList) height(f *model.Frame, maxTopics, detailLines int) int {
	if _, ok := l.following.Deletion(f, l.following.Topic()); !ok {
		detailLines = 0
	}
	return 1 + min(l.count(f), maxTopics) + detailLines
}

// count returns the number of topics to list, including the followed topic if it is outside the queue.
func (l *deletionList) count(f *model.Frame) int {
	return f.Cluster().TopicsToBeDeleted.Len() + len(l.following.UnqueuedDeletion(f))
}

// A deletionLayout holds the part of the deletion queue that fits in the pane.
type deletionLayout struct {
	deletions   []story.Deletion // one for each row
	firstQueued int              // index of the first deletion that is in the controller's queue
	hidden      int              // number of deletions without a row; 0 while the list is filtered
	maxDetails  int              // number of lines available below the followed topic
	narrow      bool             // each row takes two lines

	// listFrame is the frame from which the topics were listed. It may be a little older than the frame that is
	// being drawn, because filters run in the background.
	listFrame *model.Frame
}

const deletionQueueTitle = "Deletion queue"

func (l *deletionList) draw(a area, f *model.Frame, focused bool) {
	layout := l.layOut(a, f, focused)
	body := a.Title(deletionQueueTitle, focused, l.titleInfo(a, f, &layout, focused))

	switch {
	case len(layout.deletions) > 0:
		l.drawDeletions(body, f, &layout, focused)
	case l.query != "":
		l.drawEmpty(body.Indented(), "")
	case layout.hidden == 0 && layout.listFrame.View != nil:
		body.Put(canvas.Margin, 0, faint, emptyQueueText(layout.listFrame))
	}
}

// layOut scrolls the list to its cursor and decides which deletions and details fit in the area. Unless the list has
// the focus, it first puts the cursor on the followed topic.
func (l *deletionList) layOut(a area, f *model.Frame, focused bool) deletionLayout {
	source, listFrame := l.refreshedRows(f)
	if followed := l.following.Topic(); source.Has(followed) && !focused {
		l.choose(followed)
	}
	queued := listFrame.Cluster().TopicsToBeDeleted.Len()
	deletions := l.following.UnqueuedDeletion(f)
	unqueued := len(deletions)

	// The details normally get the lines that the topics leave over. Where they matter more, they may take up to
	// half of the pane.
	room := a.H - 1 // without the title
	maxDetails := max(0, min(maxDeletionDetails, room-unqueued-queued))
	if focused || (queued > 1 && l.detailed) {
		maxDetails = max(maxDetails, min(maxDeletionDetails, (room-1)/2))
	}
	narrow := a.W < narrowPaneWidth
	if narrow {
		room /= 2
		maxDetails = 0
	}

	for _, topic := range l.rows(source, max(0, room-unqueued-maxDetails)) {
		if deletion, ok := l.following.Deletion(f, topic); ok {
			deletions = append(deletions, deletion)
		}
	}
	deletions = deletions[:min(len(deletions), max(0, room))]

	hidden := 0
	if l.query == "" {
		hidden = unqueued + queued - len(deletions)
	}
	return deletionLayout{
		deletions:   deletions,
		firstQueued: unqueued,
		hidden:      hidden,
		maxDetails:  maxDetails,
		narrow:      narrow,
		listFrame:   listFrame,
	}
}

// drawDeletions draws the rows of the layout, and the details below the followed topic.
func (l *deletionList) drawDeletions(a area, f *model.Frame, layout *deletionLayout, focused bool) {
	const detailsWithFix = 2 // the fix is the second line of the details
	commonColumns := panes.FitDeletions(f, layout.deletions, a.W)

	for i := range layout.deletions {
		deletion := &layout.deletions[i]
		isFollowed := deletion.Topic == l.following.Topic()

		row := a.Take(1)
		if layout.narrow {
			panes.DrawNarrowDeletion(row, a.Take(1), f, deletion, isFollowed)
		} else {
			columns := commonColumns
			if isFollowed && layout.maxDetails >= detailsWithFix {
				columns.HasFix = false
			}
			columns.Draw(row, f, deletion, isFollowed)
		}

		// Only topics in the queue can be selected.
		if i >= layout.firstQueued {
			l.makeSelectable(row, deletion.Topic, focused && deletion.Topic == l.cursor)
		}

		if isFollowed {
			details := l.detailLines(f, deletion)
			details = details[:min(len(details), layout.maxDetails)]
			a.Take(len(details)).PutLines(details)
		}
	}
}

// detailLines returns the lines below the followed topic, most useful first.
func (l *deletionList) detailLines(f *model.Frame, deletion *story.Deletion) []line {
	lines := panes.DeletionLines(f, deletion)
	if l.detailed && deletion.Sets != nil {
		lines = append(lines, panes.DeletionSetsLine(deletion))
	}
	return lines
}

// emptyQueueText explains an empty queue. ZooKeeper may hold requests that a busy or inactive controller hasn't read.
func emptyQueueText(f *model.Frame) string {
	hasRequests := f.Attention != nil && len(f.Attention.Deletions) > 0
	if hasRequests && (f.At != nil || f.Unaware()) {
		return model.Plural(len(f.Attention.Deletions), "request") + " not read yet."
	}
	return "No topics are being deleted."
}

// titleInfo returns the text beside the pane's title. This is normally a count of the topics, sometimes with a hint.
func (l *deletionList) titleInfo(a area, f *model.Frame, layout *deletionLayout, focused bool) string {
	count := l.countText(layout)

	// Say how to reach the hidden topics. The key 4 opens the Step tab, and pressing it there focuses this list.
	if layout.hidden > 0 && !focused {
		switch {
		case layout.narrow:
			return itoa(layout.hidden) + " more; press 4"
		case l.detailed:
			return count + "; press 4 for all"
		default:
			return count + "; press 4 twice for all"
		}
	}

	if layout.narrow || l.query != "" || layout.hidden > 0 {
		return count
	}
	if len(layout.deletions) > 1 {
		return panes.WithIneligibleCount(count, layout.listFrame, layout.deletions)
	}

	// If the followed topic's deletion sets don't fit below its row, name them here.
	followed, ok := l.following.Deletion(f, l.following.Topic())
	if ok && l.detailed && len(l.detailLines(f, &followed)) > layout.maxDetails {
		return panes.DeletionSetsTitle(count, &followed, roomBesideTitle(a, deletionQueueTitle))
	}
	return count
}

// countText says how many topics are listed, as in "3 of 8 topics".
func (l *deletionList) countText(layout *deletionLayout) string {
	shown := len(layout.deletions)
	queued := layout.listFrame.Cluster().TopicsToBeDeleted.Len()

	switch {
	case layout.hidden > 0:
		return itoa(shown) + " of " + model.Plural(shown+layout.hidden, "topic")
	case queued > 0 && shown > queued: // the followed topic is listed in addition to the queue
		return model.Plural(shown, "topic")
	case queued > 0 || l.query != "":
		return l.info(queued)
	case layout.listFrame.View == nil:
		return "not loaded yet"
	case shown == 0:
		return "empty"
	default: // only the followed topic is listed
		return ""
	}
}
