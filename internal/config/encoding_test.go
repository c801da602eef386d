package config

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"kstate/internal/util/userfile"
)

// brokerInFile returns the settings in a file as --properties reads them.
func brokerInFile(saved string) (*Broker, error) {
	file, err := ParseProperties(userfile.Stream("", strings.NewReader(saved)))
	if err != nil {
		return nil, err
	}
	processes, err := file.Processes()
	if err != nil {
		return nil, err
	}

	broker := processes[0].Broker("the file")
	return broker, broker.Check()
}

func inUTF16(text string) string {
	saved, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	return saved
}

// betweenUTF16 returns a file in which ascii stands between a variable and the next line, both in UTF-16.
func betweenUTF16(ascii, next string) string {
	const markBytes = 2
	return inUTF16("KAFKA_BROKER_ID=1\r\n") + ascii + inUTF16(next + "\r\n")[markBytes:]
}

func TestOtherEncodingIsHarmlessInUnusedText(t *testing.T) {
	const variables = "KAFKA_BROKER_ID=1\nKAFKA_MIN_INSYNC_REPLICAS=2\n"
	files := map[string]string{
		"comment in properties":    "\ufeff# J\xfcrgen\nbroker.id=1\nmin.insync.replicas=2\n",
		"escaped key":              "\\u00e4=1\nbroker.id=1\nmin.insync.replicas=2\n",
		"comment in an env file":   "# f\xfcr\xa0KAFKA_BROKER_ID\n" + variables,
		"prompt":                   "C:\\J\x81rgen> docker exec k1 env | findstr KAFKA_\n" + variables,
		"prompt in UTF-8":          "❯ env\n" + variables + "❯",
		"variable that isn't used": variables + "KAFKA_SSL_KEY_PASSWORD=p\xe4ss\n",
		"comment in Compose":       "k1:\n  environment: # f\xfcr\n    KAFKA_MIN_INSYNC_REPLICAS: 2\n",
	}
	for name, saved := range files {
		broker, err := brokerInFile(saved)

		if got := broker.Texts()[MinISR]; err != nil || got != "2" {
			t.Errorf("%s: got min.insync.replicas=%q and the error %v, want 2", name, got, err)
		}
	}
}

// A lost min.insync.replicas would take its default of 1, and a broker would seem safe to stop.
func TestOtherEncodingNeverHidesSetting(t *testing.T) {
	tests := []struct{ name, saved, wantErr string }{
		{"zeroed line", "broker.id=1\n" + strings.Repeat("\x00", 22), "NUL bytes"},
		{"appended property", inUTF16("broker.id=1\r\n") + "min.insync.replicas=2\n", "in UTF-16"},
		{"appended to a comment", inUTF16("broker.id=1\r\n# end") + "\nmin.insync.replicas=2\n", "in UTF-16"},
		{"damaged key", "broker.id=1\nmin.insync.r\xe9plicas=2\n", "line 2: the name"},
		{"appended variable", inUTF16("KAFKA_BROKER_ID=1\r\n") + "KAFKA_MIN_INSYNC_REPLICAS=2\n", "in UTF-16"},
		{"between variables", betweenUTF16("KAFKA_MIN_INSYNC_REPLICAS=2\n", "KAFKA_LOG_DIRS=/a"), "line 2: it is neither"},
		{"variable before a comment", betweenUTF16("KAFKA_MIN_INSYNC_REPLICAS=2\n", "# end"), "line 2: it is neither"},
		{"damaged variable name", "KAFKA_BROKER_ID=1\nKAFKA_MIN_INSYNC_R\xc9PLICAS=2\n", "line 2: it has a character"},
		{"damaged indentation", "KAFKA_BROKER_ID: 1\n\xa0KAFKA_MIN_INSYNC_REPLICAS: 2\n", "line 2: it has a character"},
		{"damaged value", "KAFKA_BROKER_ID=1\nKAFKA_MIN_INSYNC_REPLICAS=2\xa0\n", "replicas: it has a character"},
	}
	for _, tt := range tests {
		_, err := brokerInFile(tt.saved)

		if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
			t.Errorf("%s: got the error %v, want one with %q", tt.name, err, tt.wantErr)
		}
	}
}
