package inspect

import (
	"bytes"
	"cmp"
	"fmt"
	"reflect"
	"strings"
	"time"

	"kstate/internal/statetree"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/frame"
	"kstate/model/znode"
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
)

// mayLackZnodes reports whether ZooKeeper may have znodes that the tree doesn't show. kstate sees
// them all only in the lab, its built-in simulated cluster.
func mayLackZnodes(f *frame.Frame) bool { return f.Mode != frame.LabMode }

// coverageText explains which znodes the tree shows and what it leaves out.
func coverageText(f *frame.Frame) string {
	const secrets = "Secrets are masked, and delegation tokens are only counted."
	switch {
	case f.Mode.Replays():
		return "The tree shows only recorded znodes that the controller uses. " + secrets
	case f.ForkOf != nil:
		return "This is a copy. It omits anything that looks like a secret and may omit znodes the controller never reads."
	case mayLackZnodes(f):
		return "The tree shows only the znodes kstate watches. Others, such as ACLs, /config/users, /config/changes, " +
			"/consumers and /delegation_token, are omitted. Secrets are masked."
	}
	return "The tree shows every znode in the lab. " + secrets
}

// znodeLines returns the details of a znode row. For the root znode, they describe the whole tree.
func (in *Inspector) znodeLines(id statetree.ID, w int) []line {
	switch {
	case !in.hasInspection():
		return []line{{{faint, "reading …"}}}
	case !in.tree.IsKnown(id):
		return canvas.WrapText(warn, "Unknown: "+in.inspection.NoZnodes+".", w, 0)
	case id == statetree.ZooKeeper:
		address := canvas.WrapText(plain, cmp.Or(in.frame.Address, in.frame.Source), w, 0)
		return append(address, canvas.WrapText(faint, coverageText(in.frame), w, 0)...)
	}
	return in.contentLines(in.tree.Znode(id), w)
}

// subjectZnodeLines formats the znodes of an inspection that covers a single subject instead of the
// whole tree. Unlike the tree's znodes, these still need their secrets masked.
func (in *Inspector) subjectZnodeLines(znodes []model.Znode, w int) []line {
	var lines []line
	for _, raw := range znodes {
		shown := statetree.Znode{Znode: raw}
		shown.Data = command.MaskedData(dump.KafkaPath(raw.Path), raw.Data)
		shown.Masked = !bytes.Equal(shown.Data, raw.Data)

		lines = append(lines, sectionHeading(raw.Path, w))
		lines = append(lines, in.contentLines(shown, w)...)
	}
	return lines
}

// contentLines formats a znode's data and stat, or says why they are unavailable. It ends with the
// controller events that the znode triggers.
func (in *Inspector) contentLines(z statetree.Znode, w int) []line {
	var lines []line
	addText := func(style canvas.Style, text string) {
		lines = append(lines, canvas.WrapText(style, text, w, 0)...)
	}

	switch {
	case z.Change == statetree.Removed:
		addText(warn, "This znode has been deleted.")
		lines = append(lines, in.dataCache.lines(&z, w)...)
	case z.Missing && in.frame.Mode == frame.ReplayMode:
		addText(faint, "This znode is not in the journal at this point.")
	case z.Missing:
		addText(faint, "This znode does not exist.")
	case z.Err != "":
		addText(bad, "This znode cannot be read: "+z.Err)
	case znode.IsUnwritten(z.Path, z.Stat.Version):
		addText(warn, "This znode is "+znode.UnwrittenText+".")
	case statetree.IsImplied(&z.Znode):
		addText(faint, "Its data and stat are unknown, and it may have more children.")
	default:
		lines = append(lines, in.dataCache.lines(&z, w)...)
		if z.Masked {
			addText(warn, "Secrets are masked.")
		}
		lines = append(lines, in.statLines(&z, w)...)
	}

	if watch := watchText(z.Path); watch != "" {
		addText(faint, watch)
	}
	return lines
}

// statLines formats the known fields of a znode's stat, with the names and formats that zkCli uses.
// A field that the last step changed is shown as "old → new".
func (in *Inspector) statLines(z *statetree.Znode, w int) []line {
	stat, former := &z.Stat, &z.Former.Stat

	// A znode that is known only from the response to its creation has no stat, and so no czxid.
	hasStat := stat.Czxid != 0
	hasFormerStat := z.Change == statetree.Modified && former.Czxid != 0

	var lines []line
	add := func(name, text, formerText string) {
		label := span{faint, name + " = "}
		l := line{label, {plain, text}}
		if hasFormerStat && formerText != text {
			l = line{label, dump.Former(formerText), {changed, text}}
		}
		lines = append(lines, canvas.Wrap(l, w, 2)...)
	}
	hex := func(n int64) string { return fmt.Sprintf("%#x", uint64(n)) }
	date := func(ms int64) string { return time.UnixMilli(ms).In(in.zone).Format("Mon Jan 02 15:04:05 MST 2006") }

	if hasStat {
		add("cZxid", hex(stat.Czxid), hex(former.Czxid))
	}
	if hasStat && stat.Ctime != 0 {
		add("ctime", date(stat.Ctime), date(former.Ctime))
	}
	if stat.Mzxid != 0 {
		add("mZxid", hex(stat.Mzxid), hex(former.Mzxid))
	}
	if hasStat && stat.Mtime != 0 {
		add("mtime", date(stat.Mtime), date(former.Mtime))
	}
	add("dataVersion", fmt.Sprint(stat.Version), fmt.Sprint(former.Version))
	if hasStat {
		add("ephemeralOwner", hex(stat.EphemeralOwner), hex(former.EphemeralOwner))
	}
	if !z.Masked {
		// The length is taken from the current data, and is never shown as a change.
		length := fmt.Sprint(len(z.Data))
		add("dataLength", length, length)
	}
	if !in.frame.Mode.Replays() {
		add("numChildren", fmt.Sprint(stat.NumChildren), fmt.Sprint(former.NumChildren))
	}
	return lines
}

// watchText explains which controller events a znode triggers, through its own watch or its
// parent's. It returns "" if there are none.
func watchText(path string) string {
	var sentences []string

	kind := znode.ParsePath(path).Kind
	watch := kind.Watch()
	switch {
	case watch.Child:
		sentences = append(sentences, "Adding or deleting a child triggers "+watch.Events+".")
	case kind == znode.PartitionStateKind:
		sentences = append(sentences, "During a reassignment, a change triggers "+watch.Events+".")
	case watch.Events != "":
		sentences = append(sentences, "Its watch triggers "+watch.Events+".")
	}

	parentWatch := znode.ParsePath(znode.ParentPath(path)).Kind.Watch()
	if parentWatch.Child {
		sentences = append(sentences, "Creating or deleting it triggers "+parentWatch.Events+".")
	}
	return strings.Join(sentences, " ")
}

// A znodeDataCache keeps the formatted data of the last few znodes across tree rebuilds, because
// formatting a large znode is slow.
type znodeDataCache struct {
	entries []formattedData // newest first
}

// A formattedData is the result of formatting a znode's data for a given width.
type formattedData struct {
	znode statetree.Znode
	width int
	lines []line
}

// lines returns the znode's formatted data, wrapped to w columns.
func (c *znodeDataCache) lines(z *statetree.Znode, w int) []line {
	const maxEntries = 4 // the details of one row include at most three znodes

	// The znode is gone and couldn't be read before, so there is no data to show.
	if z.Missing && z.Former.Err != "" {
		return nil
	}
	for _, entry := range c.entries {
		if entry.width == w && reflect.DeepEqual(&entry.znode, z) {
			return entry.lines
		}
	}

	var wrapped []line
	for _, l := range formatData(z) {
		wrapped = append(wrapped, canvas.Wrap(l, w, canvas.OwnIndent)...)
	}

	kept := c.entries[:min(len(c.entries), maxEntries-1)]
	c.entries = append([]formattedData{{znode: *z, width: w, lines: wrapped}}, kept...)
	return wrapped
}

// formatData formats a znode's data. If the last step changed the znode, the result is a diff,
// unless the former data couldn't be read.
func formatData(z *statetree.Znode) []line {
	switch {
	case z.Change == statetree.Unchanged || z.Former.Err != "":
		return dump.FormatData(z.Data)
	case z.Change == statetree.Added:
		return dump.Diff(nil, dump.FormatData(z.Data))
	case z.Change == statetree.Removed:
		return dump.Diff(dump.FormatData(z.Former.Data), nil)
	default:
		return dump.Diff(dump.FormatData(z.Former.Data), dump.FormatData(z.Data))
	}
}
