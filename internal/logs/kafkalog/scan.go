package kafkalog

import (
	"cmp"
	"context"
	"io"
	"strings"

	"kstate/internal/util/limit"
	"kstate/internal/util/pipeline"
	"kstate/internal/util/userfile"
)

// scanned holds a line of a file and the results of parsing it on its own, without the context of
// earlier lines.
type scanned struct {
	number  int
	unended bool
	raw     string
	text    string // the raw line with its whitespace normalized (see plain)
	entry   entry  // the line parsed as log4j PatternLayout output
}

func (s *scanned) parse(raw string) {
	s.raw = raw
	s.text = normalize(raw)
	s.entry = parseWithTrace(s.text)
}

// normalize undoes what browsers and chat programs do to spaces, and rsyslog to colours.
func normalize(text string) string {
	if strings.Contains(text, "#033[") {
		text = userfile.Plain(strings.ReplaceAll(text, "#033[", "\x1b["))
	}
	return strings.TrimSpace(strings.ReplaceAll(text, "\u00a0", " "))
}

// scan takes all lines of a file. damage is why the rest of it could not be read.
//
// Parsing is half of the work, so it runs ahead, on another processor. It cannot if lines are skimmed: that depends on
// the last line that was taken.
func (r *fileReader) scan(ctx context.Context, lines *userfile.Lines) (damage, err error) {
	skimming := r.log.opt.About != ""
	parseAll := func(put pipeline.Put[scanned]) error {
		for {
			raw, err := lines.Next()
			switch {
			case err == io.EOF:
				return nil
			case limit.Passed(err):
				return err
			case err != nil:
				damage = err
				return nil
			case skimming && !lines.Unended && r.trySkim(raw):
				continue
			}
			line := scanned{number: lines.Number, unended: lines.Unended}
			line.parse(string(raw))
			if err := cmp.Or(ctx.Err(), put(line, len(raw))); err != nil {
				return err
			}
		}
	}
	if skimming {
		err = parseAll(func(line scanned, _ int) error { return r.readLine(line) })
	} else {
		err = pipeline.Run(parseAll, r.readLine)
	}
	r.line.number = lines.Number // the last ones may have been skimmed
	return damage, err
}
