package kafkalog

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// Containers store a long line in pieces, for stdout and stderr apart.

// pieces reassembles a long log line that a container runtime has split into fragments.
type pieces struct {
	text    strings.Builder
	records []fields // the fragments' JSON records, for Docker logs
}

func (r *fileReader) piecesOf(stream string) *pieces {
	if r.pieces[stream] == nil {
		r.pieces[stream] = &pieces{}
	}
	return r.pieces[stream]
}

func (p *pieces) add(text string) {
	p.text.WriteString(text[:min(len(text), maxLineBytes-p.text.Len())])
}

// joinCRI takes a line of containerd or CRI-O, in which P marks a piece and F the last one. It returns
// nothing for a piece, and any other line as it is.
func (r *fileReader) joinCRI(line string) string {
	const mark = len(" stdout F ")
	i := strings.IndexByte(line, ' ') // after the time
	if i < 1 || !matchesShape(line[i:], " stdout ? ") && !matchesShape(line[i:], " stderr ? ") {
		return line
	}
	stream, tag := line[i+1:i+len(" stdout")], line[i+mark-2]
	switch p := r.pieces[stream]; {
	case p == nil && tag == 'P':
		r.piecesOf(stream).add(line[:i+mark-2] + "F " + line[i+mark:])
	case p == nil:
		return line
	case tag == 'P':
		p.add(line[i+mark:])
	default:
		delete(r.pieces, stream)
		return p.text.String() + line[i+mark:]
	}
	r.skim = skimTemplate{}
	return ""
}

// addObject takes the only object in a line. Docker's pieces lack the line end, but so do whole lines
// that a collector has passed on. So they are joined only when a last piece comes.
func (r *fileReader) addObject(line string, f fields) error {
	stream, text := f["stream"], f["log"]
	last := strings.HasSuffix(text, "\n") || f["logtag"] == "F" || f["partial_last"] == "true"
	if stream != "stdout" && stream != "stderr" || text == "" || last && r.pieces[stream] == nil {
		return r.addWholeLine(line, f.entry())
	}
	if p := r.pieces[stream]; p != nil && (beginsLine(text) || p.text.Len() == maxLineBytes || len(p.records) > maxTracked) {
		if err := r.flushPieces(stream); err != nil {
			return err
		}
	}
	p := r.piecesOf(stream)
	p.add(text)
	if p.records = append(p.records, f); !last {
		return nil
	}
	delete(r.pieces, stream)
	p.records[0]["log"] = p.text.String()
	return r.addWholeLine(p.text.String(), p.records[0].entry())
}

func beginsLine(text string) bool {
	return strings.HasPrefix(text, `{"`) || parsePattern(text).time.wall != 0
}

// flushPieces takes each piece of a line that has got no end for a line.
func (r *fileReader) flushPieces(stream string) (err error) {
	p := r.pieces[stream]
	delete(r.pieces, stream)
	if p.records == nil && looksLikeController(p.text.String()) {
		r.truncation.cut.add(r.line.number)
	}
	for _, f := range p.records {
		err = cmp.Or(err, r.addWholeLine(f["log"], f.entry()))
	}
	return err
}

// finish takes what has waited for more lines.
func (r *fileReader) finish() (err error) {
	if r.openJSON.depth > 0 {
		err = r.endJSON()
	}
	for _, stream := range slices.Sorted(maps.Keys(r.pieces)) {
		err = cmp.Or(err, r.flushPieces(stream))
	}
	err = cmp.Or(err, r.addPendingFatals())
	for origin := range r.warnings {
		err = cmp.Or(err, r.flushWarning(origin))
	}
	return err
}
