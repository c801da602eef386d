package realkafka

import (
	"errors"
	"io"
	"strings"
	"testing"
)

// kstate sends "srvr" to a server that it can't reach, again and again.
func TestFourLetterCommandIsNotTakenForASize(t *testing.T) {
	_, err := readPacket(strings.NewReader("srvr"))

	if err == nil || errors.Is(err, io.EOF) {
		t.Errorf("got error %v, want a refusal before the packet is read", err)
	}
}
