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
	unended bool // the file ends in this line, without a newline
	raw     string
	text    string // the raw line with its whitespace normalized (see normalize)
	entry   entry  // the line parsed as log4j PatternLayout output
}

func (s *scanned) parse(raw string) {
	s.raw = raw
	s.text = normalize(raw)
	s.entry = parseWithTrace(s.text)
}

// normalize undoes what browsers and chat programs do to spaces, and removes the color codes that
// rsyslog has escaped.
func normalize(text string) string {
	if strings.Contains(text, "#033[") {
		text = userfile.Plain(strings.ReplaceAll(text, "#033[", "\x1b["))
	}
	return strings.TrimSpace(strings.ReplaceAll(text, "\u00a0", " "))
}

// scan passes all lines of a file to readLine. If the rest of the file can't be read, the lines so far
// remain usable and damage says why. An err is fatal to the whole Read.
func (r *fileReader) scan(ctx context.Context, lines *userfile.Lines) (damage, err error) {
	if r.log.opt.About != "" {
		// Skimming depends on the last line that readLine has seen, so parsing can't run ahead.
		damage, err = r.parseLines(ctx, lines, func(line scanned, _ int) error { return r.readLine(line) })
	} else {
		// Parsing is half of the work, so it runs ahead on another goroutine.
		produce := func(put pipeline.Put[scanned]) (err error) {
			damage, err = r.parseLines(ctx, lines, put)
			return err
		}
		err = pipeline.Run(produce, r.readLine)
	}

	r.line.number = lines.Number // the last lines may have been skimmed
	return damage, err
}

// parseLines parses each line that can't be skimmed and passes it to put. Its results are like scan's.
func (r *fileReader) parseLines(ctx context.Context, lines *userfile.Lines, put pipeline.Put[scanned]) (damage, err error) {
	skimming := r.log.opt.About != ""
	for {
		raw, err := lines.Next()
		switch {
		case err == io.EOF:
			return nil, nil
		case limit.Exceeded(err):
			return nil, err
		case err != nil:
			return err, nil // the file is damaged from here on
		}
		if skimming && !lines.Unended && r.trySkim(raw) {
			continue
		}

		line := scanned{number: lines.Number, unended: lines.Unended}
		line.parse(string(raw))
		canceled := ctx.Err()
		putErr := put(line, len(raw))
		if err := cmp.Or(canceled, putErr); err != nil {
			return nil, err
		}
	}
}
