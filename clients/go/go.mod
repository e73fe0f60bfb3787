module synod.example/synod

go 1.24
