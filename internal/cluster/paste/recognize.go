package paste

import (
	"bytes"
	"io"
)

// sampleBytes is how much of the input Recognizes reads.
const sampleBytes = 64 << 10

// Recognizes reports whether r begins like a tree file or like tool output that [Read] accepts. It
// reads only the beginning, so Read may still reject the whole text.
func Recognizes(r io.Reader) (bool, error) {
	sample, err := io.ReadAll(io.LimitReader(r, sampleBytes))
	if err != nil {
		return false, err
	}

	// The sample may end in the middle of a JSON document, which Read would reject.
	if treeStart.Match(sample) || metadataStart.Match(sample) {
		return otherJSON(sample) == nil, nil
	}

	_, err = Read(bytes.NewReader(sample))
	return err == nil, nil
}
