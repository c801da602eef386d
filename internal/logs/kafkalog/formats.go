package kafkalog

import (
	"cmp"
	"regexp"

	"kstate/model"
)

// This file detects the format of each line: CSV, JSON, logfmt or the output of a log4j PatternLayout.
// Every format is parsed into entries, which hold a line's time, level and message, and which
// addEntry then processes alike. A line that seems to be about the controller but can't be parsed is
// counted in fileReader.unreadable, so that the user is warned of it.

// headerRows is how many lines may be a CSV header. An export may have a title before its header.
const headerRows = 10

// gcLogLine matches a line of the JVM's garbage collection log, before or since Java 9.
var gcLogLine = regexp.MustCompile(`\[gc[], ]|\[(?:Full )?GC |^CommandLine flags: |^(?:OpenJDK|Java HotSpot).* VM \(`)

// readLine detects the format of the next line and adds the entries that it contains.
func (r *fileReader) readLine(next scanned) error {
	r.line = next

	// A container runtime may have split the line. Until its last fragment arrives, joined is empty.
	if joined := r.joinCRI(next.raw); joined != next.raw {
		r.line.parse(joined)
	}
	line := r.line.text
	if line == "" {
		return nil
	}
	r.skim = skimTemplate{} // only a PatternLayout line lets the following lines be skipped unparsed

	if r.openJSON.depth > 0 {
		if consumed, err := r.continueJSON(line); consumed || err != nil {
			return err
		}
	}

	r.nonEmptyLines++
	if r.table != nil {
		return r.readCSVLine(line)
	}

	// The first lines show whether the file is a garbage collection log or CSV.
	if r.nonEmptyLines <= headerRows && r.timedMessages == 0 {
		r.isGCLog = r.isGCLog || gcLogLine.MatchString(truncate(line, maxHeadBytes))
		r.table = parseCSVHeader(truncate(line, maxTextBytes))
		if r.table != nil {
			return nil
		}
	}

	objects, isJSON := parseJSON(line)
	switch {
	case objects != nil:
		return r.addObjects(line, objects)
	case isJSON: // the value may continue on the next line
		return r.beginJSON(line)
	case opensObject(line):
		return r.beginJSON("{")
	}

	if f := parseLogfmt(line); f != nil {
		return r.addWholeLine(line, f.entry())
	}
	return r.addPatternLine(line, r.line.entry)
}

func (r *fileReader) readCSVLine(line string) error {
	rowStart := r.table.pending // "" unless line continues a row
	f, complete := r.table.addLine(line)

	switch {
	case f != nil:
		return r.addWholeLine(cmp.Or(rowStart, line), f.entry())
	case complete && rowStart != "":
		// A row of several lines doesn't match the header, so it counts as plain text.
		return r.addEntry(entry{text: rowStart})
	case complete:
		// The row doesn't match the header, because some exports don't quote their fields.
		return r.addEntry(parsePattern(line))
	case rowStart != "" && containsControllerPrefix(line) && isTimedLine(line):
		// A stray quote has made a controller's line part of an earlier row.
		r.unreadable.add(r.line.number)
	}
	return nil
}

// addObjects adds the JSON records that were found in line.
func (r *fileReader) addObjects(line string, objects []fields) error {
	if len(objects) == 1 {
		return r.addObject(line, objects[0])
	}
	for _, f := range objects {
		if err := r.addEntry(f.entry()); err != nil {
			return err
		}
	}
	return nil
}

// addPatternLine adds e, which is line parsed as the output of a PatternLayout.
func (r *fileReader) addPatternLine(line string, e entry) error {
	if e.time.isSet() {
		// If the layout ends each line with the logger name, a last line without one is incomplete.
		isTorn := r.line.unended && r.truncation.loggerLast && !e.hasLogger
		if isTorn {
			r.reportTornLine()
			return nil
		}
		r.truncation.recordWidth(line)
	}

	r.skim = r.newSkimTemplate(line, &e)
	return r.addWholeLine(line, e)
}

// addWholeLine is like addEntry, for an entry that was parsed from all of line. If the line contains a
// controller's message but the entry doesn't, the layout was misread and the line is unreadable.
func (r *fileReader) addWholeLine(line string, e entry) error {
	lostControllerMessage := e.level < model.Warn && !containsControllerPrefix(e.text) && containsControllerPrefix(line)
	if lostControllerMessage {
		r.unreadable.add(r.line.number)
		return nil
	}
	return r.addEntry(e)
}
