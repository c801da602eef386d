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
	"kstate/ui/internal/canvas"
	"kstate/ui/internal/dump"
)

// isPartial reports whether ZooKeeper may have znodes that the tree lacks.
func isPartial(f *model.Frame) bool { return f.Mode != model.LabMode }

// omissions says what the tree leaves out.
func omissions(f *model.Frame) string {
	const secrets = "Secrets are masked, and delegation tokens are only counted."
	switch {
	case f.Mode.Replays():
		return "The tree shows only recorded znodes that the controller uses. " + secrets
	case f.ForkOf != nil:
		return "This is a copy. It omits anything that looks like a secret and may omit znodes the controller never reads."
	case isPartial(f):
		return "The tree shows only the znodes kstate watches. Others, such as ACLs, /config/users, /config/changes, " +
			"/consumers and /delegation_token, are omitted. Secrets are masked."
	}
	return "The tree shows every znode in the lab. " + secrets
}

// znodeLines shows a znode's data, its stat, and its watch.
func (in *Inspector) znodeLines(id statetree.ID, w int) []line {
	switch {
	case in.inspection == nil:
		return []line{{{faint, "reading …"}}}
	case !in.tree.IsKnown(id):
		return canvas.WrapText(warn, "Unknown: "+in.inspection.NoZnodes+".", w, 0)
	case id == statetree.ZooKeeper:
		address := canvas.WrapText(plain, cmp.Or(in.frame.Address, in.frame.Source), w, 0)
		return append(address, canvas.WrapText(faint, omissions(in.frame), w, 0)...)
	}
	return in.contentLines(in.tree.Znode(id), w)
}

// linesWithoutTree shows the znodes of an inspection that has only those of its subject. They are not masked yet.
func (in *Inspector) linesWithoutTree(znodes []model.Znode, w int) (lines []line) {
	for _, z := range znodes {
		shown := statetree.Znode{Znode: z}
		shown.Data = model.MaskedData(dump.KafkaPath(z.Path), z.Data)
		shown.Masked = !bytes.Equal(shown.Data, z.Data)
		lines = append(lines, section(z.Path, w))
		lines = append(lines, in.contentLines(shown, w)...)
	}
	return lines
}

func (in *Inspector) contentLines(z statetree.Znode, w int) (lines []line) {
	say := func(st canvas.Style, text string) { lines = append(lines, canvas.WrapText(st, text, w, 0)...) }
	switch {
	case z.Change == statetree.Removed:
		say(warn, "This znode has been deleted.")
		lines = append(lines, in.payloads.of(&z, w)...)
	case z.Missing && in.frame.Mode == model.ReplayMode:
		say(faint, "This znode is not in the journal at this point.")
	case z.Missing:
		say(faint, "This znode does not exist.")
	case z.Err != "":
		say(bad, "This znode cannot be read: "+z.Err)
	case statetree.IsImplied(&z.Znode):
		say(faint, "Its data and stat are unknown, and it may have more children.")
	default:
		lines = append(lines, in.payloads.of(&z, w)...)
		if z.Masked {
			say(warn, "Secrets are masked.")
		}
		lines = append(lines, in.statLines(&z, w)...)
	}
	if watch := watchText(z.Path); watch != "" {
		say(faint, watch)
	}
	return lines
}

// statLines has the names and formats of zkCli, and only the fields that are known.
func (in *Inspector) statLines(z *statetree.Znode, w int) (lines []line) {
	add := func(known bool, name string, text func(*model.Stat) string) {
		if !known {
			return
		}
		l := line{{faint, name + " = "}, {plain, text(&z.Stat)}}
		if former := text(&z.Former.Stat); z.Change == statetree.Modified && z.Former.Stat.Czxid != 0 && former != l[1].Text {
			l = line{l[0], dump.Former(former), {changed, l[1].Text}}
		}
		lines = append(lines, canvas.Wrap(l, w, 2)...)
	}
	hex := func(n int64) string { return fmt.Sprintf("%#x", uint64(n)) }
	date := func(ms int64) string { return time.UnixMilli(ms).In(in.zone).Format("Mon Jan 02 15:04:05 MST 2006") }
	wasRead := z.Stat.Czxid != 0 // the answer to a create has no stat
	add(wasRead, "cZxid", func(s *model.Stat) string { return hex(s.Czxid) })
	add(wasRead && z.Stat.Ctime != 0, "ctime", func(s *model.Stat) string { return date(s.Ctime) })
	add(z.Stat.Mzxid != 0, "mZxid", func(s *model.Stat) string { return hex(s.Mzxid) })
	add(wasRead && z.Stat.Mtime != 0, "mtime", func(s *model.Stat) string { return date(s.Mtime) })
	add(true, "dataVersion", func(s *model.Stat) string { return fmt.Sprint(s.Version) })
	add(wasRead, "ephemeralOwner", func(s *model.Stat) string { return hex(s.EphemeralOwner) })
	add(!z.Masked, "dataLength", func(*model.Stat) string { return fmt.Sprint(len(z.Data)) })
	add(!in.frame.Mode.Replays(), "numChildren", func(s *model.Stat) string { return fmt.Sprint(s.NumChildren) })
	return lines
}

// watchText says which events a znode causes in a controller. It is empty if none.
func watchText(path string) string {
	kind := model.ParsePath(path).Kind
	var texts []string
	switch own := kind.Watch(); {
	case own.Child:
		texts = append(texts, "Adding or deleting a child triggers "+own.Events+".")
	case kind == model.PartitionStateZnode:
		texts = append(texts, "During a reassignment, a change triggers "+own.Events+".")
	case own.Events != "":
		texts = append(texts, "Its watch triggers "+own.Events+".")
	}
	if parent := model.ParsePath(model.ParentPath(path)).Kind.Watch(); parent.Child {
		texts = append(texts, "Creating or deleting it triggers "+parent.Events+".")
	}
	return strings.Join(texts, " ")
}

// payloads caches the formatted data of the last few znodes across tree rebuilds, because
// formatting a large znode is slow.
type payloads struct{ kept []payload }

type payload struct {
	znode statetree.Znode
	width int
	lines []line
}

func (p *payloads) of(z *statetree.Znode, w int) []line {
	const maxKept = 4 // a subject has three znodes at most
	for _, k := range p.kept {
		if k.width == w && reflect.DeepEqual(&k.znode, z) {
			return k.lines
		}
	}
	lines := dump.LayOut(z.Data)
	switch {
	case z.Missing && z.Former.Err != "":
		return nil
	case z.Change == statetree.Unchanged, z.Former.Err != "":
	case z.Change == statetree.Added:
		lines = dump.Diff(nil, lines)
	case z.Change == statetree.Removed:
		lines = dump.Diff(dump.LayOut(z.Former.Data), nil)
	default:
		lines = dump.Diff(dump.LayOut(z.Former.Data), lines)
	}
	var wrapped []line
	for _, l := range lines {
		wrapped = append(wrapped, canvas.Wrap(l, w, canvas.OwnIndent)...)
	}
	p.kept = append([]payload{{*z, w, wrapped}}, p.kept[:min(len(p.kept), maxKept-1)]...)
	return wrapped
}
