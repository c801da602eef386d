package security

import (
	"context"
	"crypto/hmac"
	"crypto/md5"
	"crypto/rand"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"kstate/internal/util/userfile"
	"kstate/zkwatch"
)

// A digestLogin authenticates to ZooKeeper with DIGEST-MD5 (RFC 2831).
type digestLogin struct{ user, password, origin string }

func (d digestLogin) String() string { return fmt.Sprintf("%s with DIGEST-MD5 (%s)", d.user, d.origin) }

// GoString returns the same text as String, so that %#v doesn't print the password.
func (d digestLogin) GoString() string { return d.String() }

func (d digestLogin) Begin(context.Context, string) (zkwatch.SASLExchange, error) {
	return &digestExchange{login: d, uri: "zookeeper/zk-sasl-md5", clientNonce: rand.Text()}, nil // that name stands for every host
}

type digestExchange struct {
	login            digestLogin
	uri, clientNonce string

	step         int
	realm, nonce string
}

func (x *digestExchange) Next(challenge []byte) (response []byte, done bool, err error) {
	fields := digestFields(string(challenge))
	switch x.step++; x.step {
	case 1:
		return nil, false, nil
	case 2:
		if x.realm, x.nonce = fields["realm"], fields["nonce"]; x.nonce == "" {
			return nil, false, errors.New("the server does not use DIGEST-MD5")
		}
		if qop := fields["qop"]; qop != "" && !slices.Contains(splitList(qop), "auth") {
			return nil, false, errors.New("the server wants SASL to sign or encrypt the connection, which is not supported: use TLS for that")
		}
		return fmt.Appendf(nil, "charset=utf-8,username=%s,realm=%s,nonce=%s,nc=00000001,cnonce=%s,digest-uri=%s,response=%s,qop=auth",
			quoted(x.login.user), quoted(x.realm), quoted(x.nonce), quoted(x.clientNonce), quoted(x.uri), x.proof("AUTHENTICATE")), false, nil
	}
	switch proof := fields["rspauth"]; {
	case proof == "": // zookeeper.allowSaslFailedClients
		return nil, false, errors.New(x.Refused())
	case !hmac.Equal([]byte(proof), []byte(x.proof(""))):
		return nil, false, errors.New("the server cannot prove that it knows the password")
	}
	return nil, true, nil
}

func (x *digestExchange) Refused() string {
	if x.step == 1 {
		return "it does not use DIGEST-MD5, so it probably wants Kerberos: give a JAAS file with a Krb5LoginModule"
	}
	return fmt.Sprintf("the password is wrong, or the server's JAAS file has no user_%s", x.login.user)
}

// proof is the client's with the method AUTHENTICATE, and the server's without one. RFC 2831, section 2.1.2.1.
func (x *digestExchange) proof(method string) string {
	hash := func(parts ...string) string {
		sum := md5.Sum([]byte(strings.Join(parts, ":")))
		return string(sum[:])
	}
	inHex := func(parts ...string) string { return fmt.Sprintf("%x", hash(parts...)) }
	secret := hash(latin1IfPossible(x.login.user), latin1IfPossible(x.realm), latin1IfPossible(x.login.password))
	return inHex(inHex(secret, x.nonce, x.clientNonce), x.nonce, "00000001", x.clientNonce, "auth", inHex(method, x.uri))
}

func latin1IfPossible(text string) string {
	if encoded, ok := userfile.Latin1(text); ok {
		return string(encoded)
	}
	return text
}

var (
	digestField = regexp.MustCompile(`([\w-]+)=(?:"((?:[^"\\]|\\.)*)"|([^,\s]*))`)
	escapedChar = regexp.MustCompile(`\\(.)`)
	quoter      = strings.NewReplacer(`\`, `\\`, `"`, `\"`)
)

func digestFields(message string) map[string]string {
	fields := map[string]string{}
	for _, match := range digestField.FindAllStringSubmatch(message, -1) {
		fields[match[1]] = escapedChar.ReplaceAllString(match[2], "$1") + match[3]
	}
	return fields
}

func quoted(text string) string { return `"` + quoter.Replace(text) + `"` }
