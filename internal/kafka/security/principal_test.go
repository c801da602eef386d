package security

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"testing"
)

// ACLs refer to a client by its certificate's subject, so it must be spelled exactly as in Java.
func TestSubjectNameMatchesJava(t *testing.T) {
	var (
		commonName      = asn1.ObjectIdentifier{2, 5, 4, 3}
		organization    = asn1.ObjectIdentifier{2, 5, 4, 10}
		title           = asn1.ObjectIdentifier{2, 5, 4, 12}
		domainComponent = asn1.ObjectIdentifier{0, 9, 2342, 19200300, 100, 1, 25}
	)
	tests := []struct {
		name    string
		subject pkix.RDNSequence
		want    string
	}{
		{
			name: "components are reversed",
			subject: pkix.RDNSequence{
				{{Type: organization, Value: "Org"}},
				{{Type: commonName, Value: "ann"}},
			},
			want: "CN=ann,O=Org",
		},
		{
			name:    "special characters are escaped",
			subject: pkix.RDNSequence{{{Type: commonName, Value: ` a,b+c=d#e<f>;g"h\ `}}},
			want:    `CN=\ a\,b\+c\=d\#e\<f\>\;g\"h\\\ `,
		},
		{
			name:    "attribute without a keyword is in hex",
			subject: pkix.RDNSequence{{{Type: title, Value: "x"}}},
			want:    "2.5.4.12=#130178",
		},
		{
			name: "component with two attributes",
			subject: pkix.RDNSequence{
				{{Type: domainComponent, Value: "example"}},
				{{Type: commonName, Value: "ann"}, {Type: organization, Value: "Org"}},
			},
			want: "CN=ann+O=Org,DC=example",
		},
		{
			name:    "letters outside ASCII are kept",
			subject: pkix.RDNSequence{{{Type: commonName, Value: "Müller"}}},
			want:    "CN=Müller",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			raw, err := asn1.Marshal(tt.subject)
			if err != nil {
				t.Fatal(err)
			}
			if got := SubjectName(&x509.Certificate{RawSubject: raw}); got != tt.want {
				t.Errorf("SubjectName() = %s, want %s", got, tt.want)
			}
		})
	}
}
