package objectcache

import (
	"reflect"
	"sync"
	"unique"
)

// compact reduces the memory of a value without changing its meaning. It interns strings, and frees the spare capacity
// that decoders leave in slices.
func compact(v reflect.Value) {
	switch v.Kind() {
	case reflect.String:
		v.SetString(intern(v.String()))
	case reflect.Pointer:
		compact(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			if field := v.Field(i); field.CanSet() {
				compact(field)
			}
		}
	case reflect.Slice:
		if v.Cap() > v.Len() {
			v.Set(reflect.AppendSlice(reflect.MakeSlice(v.Type(), 0, v.Len()), v))
		}
		for i := range v.Len() {
			compact(v.Index(i))
		}
	case reflect.Map:
		if m, _ := v.Interface().(map[string]string); len(m) > 0 {
			interned := make(map[string]string, len(m))
			for key, value := range m {
				interned[intern(key)] = intern(value)
			}
			v.Set(reflect.ValueOf(interned))
		}
	}
}

// maxInternedBytes limits the memory that recentStrings can hold to 4 MiB.
const maxInternedBytes = 1024

// recentStrings holds the latest handles. Package unique forgets a string that has no handle, so objects that arrive in
// different garbage collection cycles would otherwise share nothing.
var recentStrings struct {
	sync.Mutex
	handles [4096]unique.Handle[string]
	next    int
}

func intern(s string) string {
	if s == "" || len(s) > maxInternedBytes {
		return s
	}
	handle, recent := unique.Make(s), &recentStrings
	recent.Lock()
	defer recent.Unlock()
	recent.handles[recent.next], recent.next = handle, (recent.next+1)%len(recent.handles)
	return handle.Value()
}
