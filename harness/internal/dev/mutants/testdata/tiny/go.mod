module tiny

go 1.27.0
