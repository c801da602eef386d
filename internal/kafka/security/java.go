package security

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"

	"kstate/internal/kafka/jaas"
	"kstate/internal/kafka/kerberos"
	"kstate/internal/util/userfile"
)

// Java holds the configuration that Kafka's tools get from the JVM rather than from a properties
// file: system properties and a JAAS file. The zero value has neither.
type Java struct {
	properties jaas.Properties
	file       string
	read       func() (jaas.File, error)
}

// NewJava returns a Java with the given system properties and JAAS file path, which may be empty.
// The file is read once, on first use.
func NewJava(properties jaas.Properties, file string) Java {
	return Java{properties, file, sync.OnceValues(func() (f jaas.File, err error) {
		text, err := userfile.ReadFile(file)
		if err == nil {
			f, err = jaas.ParseFile(text, file, properties)
		}
		if err != nil {
			return nil, fmt.Errorf("cannot read the JAAS file %s: %w", file, err)
		}
		return f, nil
	})}
}

// sections is empty without a file.
func (j Java) sections() (jaas.File, error) {
	if j.file == "" {
		return nil, nil
	}
	return j.read()
}

// loginEntry finds the login module for a mechanism in the first of these sections that exists. If
// none is of the mechanism's class, it is the first, so that an error can name it.
func (j Java) loginEntry(m Mechanism, sections ...string) (e jaas.Entry, found bool, err error) {
	f, err := j.sections()
	for _, section := range sections {
		for _, e := range f[section] {
			if e.Is(loginModules[m]) {
				return e, true, nil
			}
		}
		if len(f[section]) > 0 {
			return f[section][0], true, nil
		}
	}
	return e, false, err
}

// kerberosLogin reads the options of a Krb5LoginModule.
func (j Java) kerberosLogin(e jaas.Entry) (kerberos.Login, error) {
	login := kerberos.Login{Principal: e.Options["principal"],
		UseKeytab: e.On("useKeyTab"), Keytab: cmp.Or(jaas.Path(e.Options["keyTab"]), os.Getenv("KRB5_KTNAME")),
		UseCache: e.On("useTicketCache"), Cache: cmp.Or(e.Options["ticketCache"], os.Getenv("KRB5CCNAME"))}
	if !login.UseKeytab && !login.UseCache {
		return login, errors.New("kstate does not ask for a Kerberos password: set useKeyTab=true with keyTab and principal, or run kinit and set useTicketCache=true")
	}
	var err error
	if login.Config, err = kerberos.ReadConfig(cmp.Or(j.properties["java.security.krb5.conf"], os.Getenv("KRB5_CONFIG"))); err != nil {
		return login, err
	}
	if realm, kdcs := j.properties["java.security.krb5.realm"], j.properties["java.security.krb5.kdc"]; realm != "" && kdcs != "" {
		login.Config.SetRealm(realm, kdcList(kdcs))
	}
	return login, nil
}

// kdcList splits at colons, as Java does. A number after one is a port.
func kdcList(text string) (list []string) {
	for part := range strings.SplitSeq(text, ":") {
		if len(list) > 0 && strings.Trim(part, "0123456789") == "" {
			list[len(list)-1] += ":" + part
		} else {
			list = append(list, part)
		}
	}
	return list
}
