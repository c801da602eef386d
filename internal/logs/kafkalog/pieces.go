package kafkalog

import (
	"cmp"
	"strings"
)

// A splitLine reassembles a long log line that a container runtime has split into fragments. The
// fragments of stdout and stderr may alternate, so a fileReader has one for each stream.
type splitLine struct {
	text    strings.Builder
	records []fields // the fragments' JSON records for Docker logs; nil for CRI logs
}

// add appends a fragment, dropping whatever exceeds maxLineBytes.
func (p *splitLine) add(text string) {
	p.text.WriteString(truncate(text, maxLineBytes-p.text.Len()))
}

// ensureSplitLine returns the stream's unfinished line, starting one if needed.
func (r *fileReader) ensureSplitLine(stream string) *splitLine {
	if r.splitLines[stream] == nil {
		r.splitLines[stream] = &splitLine{}
	}
	return r.splitLines[stream]
}

// joinCRI reassembles the lines of containerd and CRI-O, which tag a partial line with P and the
// final fragment with F:
//
//	2026-12-17T13:24:16.441Z stdout P the start of a li
//	2026-12-17T13:24:16.441Z stdout F ne and its end
//
// It buffers a partial line and returns "". For the final fragment, it returns the joined line. It
// returns any other line unchanged.
func (r *fileReader) joinCRI(line string) string {
	timeEnd := strings.IndexByte(line, ' ')
	if timeEnd < 1 {
		return line
	}
	afterTime := line[timeEnd:]
	if !matchesShape(afterTime, " stdout ? ") && !matchesShape(afterTime, " stderr ? ") {
		return line
	}

	stream := afterTime[len(" "):len(" stdout")]
	tagIndex := timeEnd + len(" stdout ")
	isPartial := line[tagIndex] == 'P'
	fragment := line[tagIndex+len("P "):]

	p := r.splitLines[stream]
	if !isPartial {
		if p == nil {
			return line
		}
		delete(r.splitLines, stream)
		return p.text.String() + fragment
	}

	if p == nil { // the joined line keeps the first fragment's prefix
		r.ensureSplitLine(stream).add(line[:tagIndex] + "F " + fragment)
	} else {
		p.add(fragment)
	}
	r.skim = skimTemplate{}
	return ""
}

// addObject adds the only JSON record in a line, which may be one of Docker's fragments. A fragment
// lacks the final newline, but so does a complete line that a collector has forwarded. Such records
// are therefore buffered, and joined only if a final fragment follows.
func (r *fileReader) addObject(line string, f fields) error {
	stream := f["stream"]
	text := f["log"]
	fromContainer := (stream == "stdout" || stream == "stderr") && text != ""
	isFinal := strings.HasSuffix(text, "\n") || f["logtag"] == "F" || f["partial_last"] == "true"
	buffered := r.splitLines[stream]
	if !fromContainer || (isFinal && buffered == nil) {
		return r.addWholeLine(line, f.entry())
	}

	if buffered != nil {
		isFull := buffered.text.Len() == maxLineBytes || len(buffered.records) > maxTracked
		if isFull || beginsLine(text) {
			if err := r.flushSplitLine(stream); err != nil {
				return err
			}
		}
	}

	p := r.ensureSplitLine(stream)
	p.add(text)
	p.records = append(p.records, f)
	if !isFinal {
		return nil
	}

	delete(r.splitLines, stream)
	joined := p.records[0]
	joined["log"] = p.text.String()
	return r.addWholeLine(joined["log"], joined.entry())
}

// beginsLine reports whether text starts a log line rather than continuing one.
func beginsLine(text string) bool {
	return strings.HasPrefix(text, `{"`) || isTimedLine(text)
}

// flushSplitLine stops waiting for a stream's final fragment. Each of Docker's records then counts as a
// line of its own. An unfinished CRI line is dropped, and reported if it is about the controller.
func (r *fileReader) flushSplitLine(stream string) (firstErr error) {
	p := r.splitLines[stream]
	delete(r.splitLines, stream)

	if p.records == nil && looksLikeController(p.text.String()) {
		r.truncation.cut.add(r.line.number)
	}
	for _, f := range p.records {
		err := r.addWholeLine(f["log"], f.entry())
		firstErr = cmp.Or(firstErr, err)
	}
	return firstErr
}
