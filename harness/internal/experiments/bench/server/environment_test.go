package main

import _ "gossiprpc/internal/needs" // hides the settings that the user has exported
