package paste

import (
	"fmt"
	"io"
	"mime/quotedprintable"
	"slices"
	"strings"
	"testing"
)

// Terminals, mail clients and people change a tool's output on its way to kstate. These tests mangle
// the samples in helpers_test.go, and check that they are read like the originals. readAndDump
// prints all that was read from a text, and checkDump compares another text with that.

// A terminal or mail client breaks lines anywhere. That must never give other values.
func TestReadIgnoresLineWrappingAtAnyWidth(t *testing.T) {
	const withAllFields = "Topic: a\tPartitionCount: 1\tReplicationFactor: 2\t" +
		"Configs: retention.ms=604800000,min.insync.replicas=2\tMarkedForDeletion: true\n" +
		"\tTopic: a\tPartition: 0\tLeader: 11\tReplicas: 11,13,12\tIsr: 11,12\t" +
		"Adding Replicas: 13\tRemoving Replicas: 12\tElr: N/A\tLastKnownElr: N/A\n"

	for _, text := range []string{describeOutput, withAllFields, kcatOutput, oldKcatOutput} {
		want := readAndDump(t, text)
		for width := 40; width < 140; width++ {
			checkDump(t, wrapLines(text, width, breakAtColumn), want)
			checkDump(t, wrapLines(text, width, breakBetweenWords), want)
		}
	}
}

// wrapLines uses breakLine to split each line that is longer than width.
func wrapLines(text string, width int, breakLine func(line string, width int) (head, rest string)) string {
	var b strings.Builder
	for line := range strings.Lines(tabsToSpaces(text)) {
		for len(line) > width+len("\n") {
			head, rest := breakLine(line, width)
			b.WriteString(head + "\n")
			line = rest
		}
		b.WriteString(line)
	}
	return b.String()
}

// breakAtColumn splits a line as a terminal does.
func breakAtColumn(line string, width int) (head, rest string) { return line[:width], line[width:] }

// breakBetweenWords splits a line as a mail client does, unless its first word is too long.
func breakBetweenWords(line string, width int) (head, rest string) {
	space := strings.LastIndexByte(line[:width], ' ')
	if space <= 0 || strings.TrimSpace(line[:space]) == "" {
		return breakAtColumn(line, width)
	}
	return strings.TrimRight(line[:space], " "), line[space+1:]
}

// samplesEndingInValue returns texts whose last character belongs to a value, so that anything
// appended to them could be mistaken for a part of it.
func samplesEndingInValue() []string {
	header, _, _ := strings.Cut(shortDescribeOutput, "\n")
	return []string{
		strings.TrimSuffix(kcatOutput, ", Broker: Leader not available\n"),
		strings.TrimSpace(shortDescribeOutput),
		header,
	}
}

func TestReadIgnoresTextAfterLastValue(t *testing.T) {
	suffixes := []string{
		"```", `"`, ".", "</pre>", "{code}", "”.", "  <-- here",
		"\n...", "\nThanks", "\n7 brokers are new",
	}
	for _, text := range samplesEndingInValue() {
		want := readAndDump(t, text)
		for _, suffix := range suffixes {
			checkDump(t, text+suffix, want)
		}
	}
}

func TestReadWarnsIfLastValueIsCutOff(t *testing.T) {
	signsOfTruncation := []string{",", ",\nThanks", "...", ",…", "ops@k1:~$"}
	for _, text := range samplesEndingInValue() {
		for _, sign := range signsOfTruncation {
			result := mustRead(t, text+sign)

			if len(result.Doubts) != 1 {
				t.Errorf("%q: got doubts %q, want one", text+sign, result.Doubts)
			}
			if result.Snapshot.Config.Paste.Partitions {
				t.Errorf("%q: the list of partitions counts as complete, want incomplete", text+sign)
			}
		}
	}
}

func TestReadIgnoresLineNumbersAndTimestamps(t *testing.T) {
	texts := []string{
		shortDescribeOutput,
		strings.ReplaceAll(shortDescribeOutput, "\n", "\n\n"),
		wrapLines(shortDescribeOutput, 50, breakBetweenWords),
		kcatOutput + "\n",
	}
	lineFormats := []string{"%6d\t%s", "%d %s", "%d:%s", "2026-12-17T03:12:%02d.123Z %s"}

	for _, text := range texts {
		want := readAndDump(t, text)
		for _, format := range lineFormats {
			var numbered strings.Builder
			for i, line := range slices.Collect(strings.Lines(text)) {
				fmt.Fprintf(&numbered, format, i+1, line)
			}
			checkDump(t, numbered.String(), want)
		}
	}
}

// The raw source of a mail is often quoted-printable.
func TestReadDecodesQuotedPrintable(t *testing.T) {
	var encoded strings.Builder
	w := quotedprintable.NewWriter(&encoded)
	if _, err := io.WriteString(w, describeOutput); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	withoutCR := strings.ReplaceAll(encoded.String(), "\r", "")

	checkDump(t, withoutCR, readAndDump(t, describeOutput))
}
